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

/**
 * A VMID or a host as people write it: "lab:100", or "100" while sites have no names.
 *
 * @param {string | undefined} site
 * @param {string | number | undefined} name One that has its site already stays so.
 */
export const atSite = (site, name) =>
  site && !`${name}`.includes(':') ? `${site}:${name}` : `${name}`;

/** @param {{vmid?: number, site?: string}} guest Returns what tells it from all others. */
export const referenceOf = ({ vmid, site }) => atSite(site, vmid);

/** @param {{node: string, site?: string}} guest Returns its host as the list of hosts names it. */
export const hostOf = ({ node, site }) => atSite(site, node);

/** @param {{vmid: number, name?: string}} guest For places that show its site beside it. */
export const shortName = ({ vmid, name }) => name || `Guest ${vmid}`;

/** @param {{vmid: number, site?: string, name?: string}} guest */
export function guestName(guest) {
  if (!guest.site) return shortName(guest);
  return guest.name ? `${guest.name} (${referenceOf(guest)})` : `Guest ${referenceOf(guest)}`;
}

/** Compares texts so that web2 is before web10. */
export const naturally = new Intl.Collator('en', { numeric: true }).compare;
