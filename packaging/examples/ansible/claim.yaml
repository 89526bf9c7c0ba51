- hosts: localhost
  gather_facts: false
  tasks:
    - name: Claim an address, or with --check only ask for the key's
      ansible.builtin.uri:
        url: "{{ lookup('env', 'PIPAM_URL') }}/v1/addresses/claim"
        ca_path: "{{ playbook_dir }}/ca.crt"
        method: POST
        headers: {Authorization: "PVEAPIToken={{ lookup('env', 'PIPAM_TOKEN') }}"}
        body:
          subnet: lan
          key: db1
          name: db1
          strategy: "{{ 'none' if ansible_check_mode else 'sequential' }}"
        body_format: json
      check_mode: false
      no_log: true # keeps the token out of the system's log
      register: claim
      until: claim.status | default(-1) not in [-1, 429, 503, 504] # -1: no answer
      retries: 15
      delay: 2
      failed_when: false
      ignore_errors: true # the next task shows the error
    - name: Stop if pipam refuses
      ansible.builtin.fail:
        msg: "{{ claim.json | default(claim.msg) }}"
      when:
        - claim.json.guest is not defined
        - not (ansible_check_mode and claim.json.reason | default('') == 'no_claim')
    - ansible.builtin.debug:
        msg: "{{ claim.json.guest.ipconfig | default('an address would be claimed') }}"
