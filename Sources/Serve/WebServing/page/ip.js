// Addresses as texts of their bits, which sort and have prefixes.

/**
 * Begins with the version, so IPv4 sorts first. Empty if the text is no address.
 *
 * @param {string} address
 */
export function bitsOf(address) {
  /** @type {(parts: string[], radix: number, width: number) => string} */
  const joined = (parts, radix, width) =>
    parts.map((part) => parseInt(part, radix).toString(2).padStart(width, '0')).join('');
  if (/^\d+(\.\d+){3}$/.test(address)) return `4${joined(address.split('.'), 10, 8)}`;
  if (!/^[\da-f]*(:[\da-f]*){2,7}$/i.test(address)) return '';
  const [head, tail = ''] = address
    .split('::')
    .map((side) => joined(side.split(':').filter(Boolean), 16, 16));
  return `6${head.padEnd(128 - tail.length, '0')}${tail}`;
}

/**
 * What the bits of all its addresses begin with.
 *
 * @param {string} prefix Such as 10.0.5.0/24.
 */
export function prefixBits(prefix) {
  const [address, length] = prefix.split('/');
  return bitsOf(address).slice(0, 1 + Number(length));
}

/** @param {string} address Becomes letters, since lists compare digits as one number. */
export const sortKeyOf = (address) => bitsOf(address).replace(/0/g, 'a').replace(/1/g, 'b');
