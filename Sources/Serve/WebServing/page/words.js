// Texts of the API and numbers, as the page says them.

/** @param {string} name A name as DNS writes it. */
export const undotted = (name) => name.replace(/\.$/, '');

/** @param {string} text A phrase of the API's, in lower case. Commands and names stay so. */
export function sentence(text) {
  const isVerbatim = /^(pipam|qm |pct |systemctl|journalctl|\S*[._\d])/.test(text);
  return isVerbatim ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * Leaves out the clauses that only help with pipamctl. Proxmox's commands have no button here.
 *
 * @param {string} text
 */
export const withoutCommands = (text) =>
  text
    .split('; ')
    .filter((clause) => !/(^|\s)(--[a-z]|pipamctl )/.test(clause.replace(/ qm [^,]*/, '')))
    .join('; ');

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
