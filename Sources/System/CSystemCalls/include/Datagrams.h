/* UDP in batches: recvmmsg and sendmmsg with IP_PKTINFO, which need _GNU_SOURCE and macros that
   Swift cannot import. Functions that can fail return a negative errno. */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The options of a socket. */
struct pipam_datagram_options {
    const uint8_t *address;       /* network order */
    size_t address_octets;        /* 4 or 16 */
    uint16_t port;                /* host order; 0 lets the kernel choose */
    bool shares_port;             /* SO_REUSEPORT: several sockets, the kernel spreads clients */
    int buffer_octets;            /* receive and send buffer asked for; the kernel may give less */
    int wake_milliseconds;        /* time-out of a receive */
};

/* Makes a bound socket. Returns its descriptor, and its port in host order in `bound_port`. */
int pipam_datagram_socket(const struct pipam_datagram_options *options, uint16_t *bound_port);

/* Ends the present and all later waits for messages on the socket: every receive returns at once,
   with empty messages. */
void pipam_datagram_wake(int socket);

/* Closes the descriptor. */
void pipam_datagram_close(int socket);

/* Up to `capacity` received messages and the answers to them. Belongs to one thread. */
struct pipam_datagrams;

/* Makes a batch; null if memory is short. */
struct pipam_datagrams *pipam_datagrams_create(
    unsigned capacity, size_t query_octets, size_t answer_octets);
void pipam_datagrams_destroy(struct pipam_datagrams *batch);

/* Waits for a message, and takes all that have arrived. Returns their number, 0 after the time-out.
   Replaces the messages of the last receive. */
int pipam_datagrams_receive(struct pipam_datagrams *batch, int socket);

/* One received message, valid until the next receive. A message longer than `query_octets` counts
   as empty. */
const uint8_t *pipam_datagrams_query(
    const struct pipam_datagrams *batch, unsigned index, size_t *octets);

/* The sender's port in host order. */
uint16_t pipam_datagrams_peer_port(const struct pipam_datagrams *batch, unsigned index);

/* The sender's address in network order. Returns its length: 4, 16, or 0 if there is none. */
size_t pipam_datagrams_peer_address(
    const struct pipam_datagrams *batch, unsigned index, const uint8_t **octets);

/* The address that the message was sent to, in the same form; none on a socket that is bound to one
   address. */
size_t pipam_datagrams_local_address(
    const struct pipam_datagrams *batch, unsigned index, const uint8_t **octets);

/* Room for the answer to a message, `answer_octets` long. */
uint8_t *pipam_datagrams_answer(struct pipam_datagrams *batch, unsigned index);

/* Sets the length of an answer. With 0, as after a receive, none is sent. */
void pipam_datagrams_set_answer(struct pipam_datagrams *batch, unsigned index, size_t octets);

/* Sends the answers, each from the address its query came to. A message that the kernel refuses is
   skipped. Returns how many were sent. */
int pipam_datagrams_send(struct pipam_datagrams *batch, int socket);
