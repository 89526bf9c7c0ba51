// Where Proxmox's own page is, as this browser can reach it.

/**
 * @typedef {object} OwnHost The host that serves this page, if Proxmox runs there too.
 * @property {string[]} names Its names and addresses.
 * @property {number} page_port
 * @property {string} proxmox_url
 */

/**
 * Browsers keep Proxmox's login by host name, so the name stays unless it is a reverse proxy's.
 *
 * @param {string | undefined} url Where Proxmox is, if the server knows that for all browsers.
 * @param {number | undefined} port Otherwise its port on the server's host.
 * @param {OwnHost | undefined} host
 */
export function proxmoxOrigin(url, port, host) {
  if (!port) return url;
  return host && isProxied(host) ? host.proxmox_url : `https://${location.hostname}:${port}`;
}

/** @param {OwnHost} host */
function isProxied({ names, page_port: port }) {
  const name = location.hostname.replace(/^\[|\]$/g, '');
  return Number(location.port || 443) !== port && !names.includes(name);
}
