// Texts of the API and numbers, as the page says them.

/** @param {string} name A name as DNS writes it. */
export const undotted = (name) => name.replace(/\.$/, '');

/** @param {string} text A phrase of the API's, in lower case. A name at its start stays so. */
export function sentence(text) {
  const isName = /^(pipam|\S*[._\d])/.test(text);
  return isName ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * @param {number} count
 * @param {string} [one]
 * @param {string} [many]
 */
export function amount(count, one = '', many = one && `${one}s`) {
  if (count > 2 ** 32) return many ? `billions of ${many}` : 'billions';
  return `${count.toLocaleString('en')} ${count === 1 ? one : many}`.trim();
}

/** @param {{vmid: number, name?: string}} guest */
export const guestName = ({ vmid, name }) => name || `Guest ${vmid}`;

/** Compares texts so that web2 is before web10. */
export const naturally = new Intl.Collator('en', { numeric: true }).compare;
