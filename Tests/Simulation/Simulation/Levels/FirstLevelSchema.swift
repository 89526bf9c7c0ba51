extension LevelSchema {
    /// What programs know that know the first level only: each message of `cluster.proto` as it was
    /// then, with the numbers of its fields, the message in a field, and how many values an
    /// enumeration has. Such programs stop at anything else, so nothing here ever changes.
    static let first = LevelSchema(
        """
        Proposal 1:NodeKey 2 3 4 5:Command
        NodeKey 1 2
        Command 1 2:Found 3:Configure 4:ReportGuests 5:ReportHosts 6:ReportGone 7:Advance
          8:RecordWrites 9:Owe 10:Approve 11:ReleaseBrake 12:PausePublishing 13:ReportSDN 14 15
          16:ReportMember 17:JoinRequest 18:AllowReplacement 19:SettleSettings 20:RaiseLevel
          21:ClaimAddress 22:ClaimAction 40:EditRecords 41:StageRecords 42:ImportZone 43:RemoveZone
          50:SignZone 51:PublishZone 52:UnsignZone 60:KeepSecret 61:ShareSecret
        SecretCopy 1:NodeKey 2 3
        KeepSecret 1 2:SecretCopy
        ShareSecret 1 2:SecretCopy
        StaticSet 1:RecordSetKey 2 3
        RecordChange 1:StaticSet 2 3
        EditRecords 1:RecordChange 2
        StageRecords 1 2:StaticSet
        StaticZone 1 2 3 4:StaticZone.Times
        StaticZone.Times 1 2 3 4
        ImportZone 1 2:StaticSet 3 4:StaticZone 5 6 7
        RemoveZone 1 2 3
        ZoneKey 1 2 3 4 5 6 7 8 9
        SigningPolicy 1 2 3 4 5 6 7 8 9 10
        SignZone 1 2:SigningPolicy 3:ZoneKey 4
        SignedSet 1:StaticSet 2
        PublishZone 1 2 3 4:SignedSet 5:RecordSetKey 6
        UnsignZone 1 2
        Configure 1:Settings 2 3
        SettleSettings 1 2
        RaiseLevel 1
        ReportMember 1:NodeKey 2 3 4 5
        JoinRequest 1:NodeKey 2 3 4 5 6
        AllowReplacement 1
        Member 1:NodeKey 2 3 4 5 6 7 8 9 10:NodeKey 11 12
        MembershipContext 1 2:Member 3:NodeKey
        AddressPool 1 2
        AddressRange 1 2
        ClaimKey 1 2
        ClaimAddress 1:AddressPool 2:ClaimKey 3:AddressRange 4:AddressRange 5:ClaimAddress.OnlyHeld
          6:ClaimAddress.Sequential 7:ClaimAddress.Random 8:ClaimAddress.InterfaceIdentifier 9
          10:ClaimAddress.Outside 11
        ClaimAddress.Sequential
        ClaimAddress.OnlyHeld
        ClaimAddress.InterfaceIdentifier
        ClaimAddress.Random 1
        ClaimAddress.Outside 1
        ClaimAction 1:AddressPool 2:ClaimKey 3 4<3
        Claim 1:AddressPool 2:ClaimKey 3 4 5 6
        Outcome 1:Outcome.Done 2:Outcome.Refusal 3:Claim 4:Outcome.Settings 5:Outcome.Admission
          6:Outcome.Dropped
        Outcome.Refusal 1 2
        Outcome.Done
        Outcome.Settings 1 2
        Outcome.Admission 1:NodeKey
        Outcome.Dropped 1
        ProposalLedger 1:NodeKey 2 3 4:ProposalLedger.Entry
        ProposalLedger.Entry 1 2 3:Outcome
        PendingSettings 1 2:Settings 3 4:PendingSettings.Zone 5
        PendingSettings.Zone 1 2 3
        PendingJoin 1:JoinRequest 2 3
        Found 1 2 3:Member
        ReportGuests 1:GuestReport
        ReportSDN 1 2
        ReportHosts 1:Host
        ReportGone 1:GuestKey
        Advance
        RecordWrites 1 2 3 4:RecordSetKey 5
        Owe 1 2:RecordSetKey
        Approve 1 2
        ReleaseBrake 1:ReleaseBrake.Zones 2:ReleaseBrake.AtProvider
        ReleaseBrake.Zones
        ReleaseBrake.AtProvider 1 2
        PausePublishing 1
        RecordSetKey 1 2
        GuestKey 1 2
        GuestReport 1:Guest 2 3
        Host 1 2
        Guest 1:GuestKey 2<3 3 4 5 6<4 7 8 9 10 11 12 13 14 15:Interface 16 17:GuestSettings 18 19
          20
        Interface 1 2 3 4 5 6 7 8:Address
        Address 1 2<5 3 4
        GuestSettings 1 2 3:MappingOverride 4 5 6 7
        MappingOverride 1 2
        Settings 1 2:Settings.Mapping 3 4 5 6:Settings.Translation 7 8 9:Settings.NameServer 10
          11:Settings.Times 12 13:Settings.Provider 14:Settings.Brake 15:Settings.Subnet 16 30
        Settings.Translation 1 2
        Settings.Mapping 1 2 3 4 5 6 7 8 9
        Settings.NameServer 1 2
        Settings.Times 1 2 3 4 5 6 7
        Settings.Provider 1 2 3
        Settings.Brake 1 2
        Settings.Subnet 1:AddressPool 2:AddressRange
        SnapshotRecord 1:SnapshotHeader 2:Member 3:PendingJoin 4:ProposalLedger 5:ZoneSerial
          6:GuestEntry 7:Claim 8:ZoneBrake 9:ProviderLedger 10:OwedSets 11:ProviderLedger
          12:SnapshotEnd 13:ZoneJournal 20:StaticZone 21:StaticEntries 22:RecordStage 30:SignedZone
          31:SignedSets 40:Secret
        SignedZone 1 2:SigningPolicy 3:ZoneKey 4 5 6
        SignedSets 1:SignedSet
        Secret 1 2 3:SecretCopy 4
        StaticEntry 1:StaticSet 2 3:NodeKey 4 5
        StaticEntries 1:StaticEntry
        RecordStage 1 2 3 4:StaticSet
        SnapshotHeader 1 2 3 4 5 6:Found 7:Settings 8 9 10:PendingSettings 11:Host 12:ReportSDN 13
          14 15 16 17:NodeKey 30
        SnapshotEnd 1
        OwedSets 1:ProviderLedger.Owed
        GuestEntry 1:Guest 2:GuestEntry.HeldName 3:GuestEntry.HeldAddress 4 5
        GuestEntry.HeldName 1 2 3
        GuestEntry.HeldAddress 1 2 3 4
        ZoneSerial 1 2
        ZoneJournal 1 2 3 4:ZoneJournal.Step
        ZoneJournal.Step 1 2 3 4
        ZoneBrake 1 2:BrakeEvent 3:HeldSet 4 5:ZoneBrake.Reason
        ZoneBrake.Reason 1 2 3 4
        BrakeEvent 1 2
        HeldSet 1:RecordSetKey 2 3
        ProviderLedger 1 3:ProviderLedger.Zone 4
        ProviderLedger.Owed 1:RecordSetKey 2
        ProviderLedger.Zone 1 2 3:BrakeEvent
        """)
}
