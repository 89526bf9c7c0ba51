# Claims an address for a guest, and stops if one of that name runs at another address. Then add
#
#     -e vmid=102            for that guest to keep its address, or
#     -e new_address=true    for a new one.
#
# pipam refuses an address that a device uses. With -e allow_device=true it gives it all the same.
- hosts: localhost
  gather_facts: false
  vars:
    request:
      subnet: lan
      key: db1
      name: db1
  tasks:
    - name: Claim an address, or with --check only ask what that would give
      ansible.builtin.uri:
        url: "{{ lookup('env', 'PIPAM_URL') }}/v1/addresses/claim"
        ca_path: "{{ playbook_dir }}/ca.crt"
        method: POST
        headers: {Authorization: "PVEAPIToken={{ lookup('env', 'PIPAM_TOKEN') }}"}
        body: >-
          {{ request | combine({'vmid': vmid | int} if vmid is defined else {},
                               {'allow_device': true} if allow_device | default(false) | bool else {},
                               {'dry_run': true} if ansible_check_mode else {}) }}
        body_format: json
      check_mode: false
      no_log: true # keeps the token out of the system's log
      register: reply
      until: reply.status | default(-1) not in [-1, 429, 503, 504] # -1: no answer
      retries: 15
      delay: 2
      failed_when: false
      ignore_errors: true # a later task shows the error
    - name: Take the answer, or the guest's address if somebody else has claimed it already
      ansible.builtin.set_fact:
        claim: "{{ reply | combine({'json': kept} if is_claimed else {}) }}"
      no_log: true
      vars:
        is_claimed: >-
          {{ reply.json.guest_settings is defined and reply.json.reason == 'held'
             and request.address is not defined }}
        kept:
          guest: "{{ reply.json.guest_settings | default({}) }}"
          warning: the guest keeps its address, which another user or key has claimed
    - name: Stop if pipam refuses
      ansible.builtin.fail:
        msg: "{{ claim.json | default(claim.msg) }}"
      when: claim.json.guest is not defined
    - name: Stop if a running guest would get another address
      ansible.builtin.fail:
        msg: >-
          pipam: {{ claim.json.warning }}.
          {% if running != vmid | default('') | string %}To keep its address, run again with
          -e vmid={{ running }}. {% endif %}To change it to {{ claim.json.guest.address }}, or for a
          second guest of that name, run again with -e new_address=true.
      vars:
        running: "{{ claim.json.namesake.vmid | default('VMID') | string }}"
      when: claim.json.namesake is defined and not new_address | default(false) | bool
    - name: Show pipam's warnings
      ansible.builtin.debug:
        msg: "Warning: {{ claim.json.warning }}"
      when: claim.json.warning is defined
    - name: Show the address
      ansible.builtin.debug:
        msg: "{{ claim.json.guest.ipconfig }}{{ ' would be claimed or kept' if ansible_check_mode else '' }}"
