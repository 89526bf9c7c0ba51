- hosts: localhost
  gather_facts: false
  tasks:
    - name: Claim an address
      ansible.builtin.uri:
        url: "{{ lookup('env', 'PIPAM_URL') }}/v1/addresses/claim"
        ca_path: ca.crt
        method: POST
        headers: {Authorization: "PVEAPIToken={{ lookup('env', 'PIPAM_TOKEN') }}"}
        body: {subnet: lan, key: db1}
        body_format: json
      register: claim
      until: claim.status not in [503, 504]
    - ansible.builtin.debug:
        var: claim.json.guest.ipconfig
