extension LevelSchema {
    /// What 0.8.0 knows: each message of its `cluster.proto`, with the numbers of its fields, the
    /// message in a field, and how many values an enumeration has. It stops at anything else.
    static let former = LevelSchema(
        """
        Proposal 1:NodeKey 2 3 4 5:Command
        NodeKey 1 2
        Command 1 2:Found 3:Configure 4:ReportGuests 5:ReportHosts 6:ReportGone 7:Advance
          8:RecordWrites 9:Owe 10:Approve 11:ReleaseBrake 12:PausePublishing 13:ReportSDN 14 15
          16:ReportMember 17:JoinRequest 18:AllowReplacement 19:SettleSettings 20:RaiseLevel
          21:ClaimAddress 22:ClaimAction 23:TurnClockBack 24:ChangeNetwork 25:Edit 40:EditRecords
          41:StageRecords 42:ImportZone 43:RemoveZone 50:SignZone 51:PublishZone 52:UnsignZone
          60:KeepSecret 61:ShareSecret 100:ReverseZone 200:OweGuests 201:RecordGuests
          220:ProvisionRecord 221:ReserveAddress 222:FreeAddress 240:Author 241:HideGuest
          242:RestoreState 243:BackupPart 244:RestoreBackup 260:KeepMarks 261:ForgetProvider
          280:HostLinks 281:ReportDevices 340:AllocationStep 400:ChangeSDN 420:KeyedChange
          600:WatchedResolver 800:SettleTransfers
        HostLinks 1 2:HostLinks.Link 3 4 5:LinkPrefix 6 7
        HostLinks.Link 1 2<8 3 4 5 6 7:Attachment.Range 8:HostLinks.Forwarding
        HostLinks.Forwarding 1 2 3:HostLinks.PortVLANs 4:HostLinks.PortVLANs
        HostLinks.PortVLANs 1 2:HostLinks.PortVLANs.Run 3
        HostLinks.PortVLANs.Run 1 2 3
        LinkPrefix 1 2 3 4 5 6
        Device 1 2 3 4:Device.Conflict 5 6 7 8:Device.Port
        Device.Conflict 1 2 3 4
        Device.Port 1 2 3
        ReportDevices 1:AddressPool 2:Device 3 4:AddressRange 5:Device
        NetworkDevices 1:AddressPool 2:Device 3:NetworkDevices.Proxy 4 5 6 7
        NetworkDevices.Proxy 1 2
        Author 1:Author.User 2:Author.User 3 4
        Author.User 1 2
        HideGuest 1:GuestKey 2 3
        GuestOverrides 1 2 3:GuestOverrides.Address 4
        GuestOverrides.Address 1 2
        OverridesChange 1:GuestKey 2:GuestOverrides 3:GuestOverrides
        ScopedAddress 1 2
        OwnEntry 1:ScopedAddress 2 3 4 5 6 7 8 9
        OwnEntries 1:OwnEntry
        Edit 1:OverridesChange 2:Edit.Entries 3 4:ReportGone 5 20:Mutings 30:ResolverEdit
        Edit.Entries 1:Edit.Entries.Change 2:ClaimKey 3 10:StaticSet
        Edit.Entries.Change 1:ScopedAddress 2:OwnEntry
        ProblemKey 1 2
        Muting 1:ProblemKey 2:GuestKey 3
        Mutings 1:Muting
        WatchedResolver 1 2
        OrphanedAliases 1 2 3 4
        ResolverEdit 1:WatchedResolver 2:WatchedResolver 3
        Revision 1 2 3 4 5 6:Revision.Step 7 8 9:ZoneChangeRecord 20 21
        Revision.Keyed 1:KeyedSet 2:KeyedSet
        Revision.Rights 1:UpdateKey 2:UpdateKey
        Revision.Record 1:RecordSetKey 2 3:RecordChange 4:RecordChange
        Revision.Entry 1:ScopedAddress 2:OwnEntry 3:OwnEntry
        Revision.Hiding 1:GuestKey 2 3
        Revision.Step 1:Revision.Record 2:Revision.Entry 3:OverridesChange 4:Revision.Hiding
          5:ChangeNetwork 6 7:Revision.Rights 8:Revision.Keyed 20:Muting 30:ResolverEdit
        RestoreState 1:Found 2:ZoneSerial 3:Claim 320:Allocation
        BackupPart 1 2 3 4
        RestoreBackup 1 2
        TurnClockBack
        ProvisionRecord 1:RecordSetKey 2 3
        ReserveAddress 1:Reservation 2
        FreeAddress 1:AddressPool 2 3:ClaimKey 4:OutsideHolders
        OutsideHolders 1
        EndedReservation 1 2 3 4 5 6:OutsideHolders
        Reservation 1:AddressPool 2:ClaimKey 3 4:Reservation.Option 5 6 7
        Reservation.Option 1 2
        Allocation 340 341 342:AddressPool 343:ClaimKey 344 345:AllocatedAddress 346
        AllocatedAddress 340 341
        AllocationStep 340:Allocation 341:AllocationStep.Keep 342:AllocationStep.Numbers
          343:AllocationStep.Numbers
        AllocationStep.Keep 340 341:AllocatedAddress 342:ClaimAddress
        AllocationStep.Numbers 340
        ProvisionedRecords 1:RecordSetKey 2 3 4 5
        UpdateKey 1 2 3 4 5 6 7 8 9 10
        KeyedSet 1 2:StaticSet 3 4 5
        RecentUpdate 1 2 3
        KeyedChange 1:UpdateKey 2:UpdateKey 3 4:KeyedChange.Reseal 5:KeyedChange.Update 6:UpdateKey
          9:UpdateKey
        KeyedChange.Step 1 2:RecordSetKey 3 4
        KeyedChange.Update 1 2 3:KeyedChange.Step
        KeyedChange.Reseal 1 2 3
        OweGuests 1 2:GuestKey
        RecordGuests 1 2 3:GuestKey 4
        KeptMark 1:RecordSetKey 2
        KeepMarks 1 2:KeptMark
        ForgetProvider 1
        SecretCopy 1:NodeKey 2 3
        KeepSecret 1 2:SecretCopy
        ShareSecret 1 2:SecretCopy
        StaticSet 1:RecordSetKey 2 3
        RecordChange 1:StaticSet 2 3
        EditRecords 1:RecordChange 2 3:KeyedRemoval 100 101
        KeyedRemoval 1 2 3 4:StaticSet 5
        StageRecords 1 2:StaticSet
        StaticZone 1 2 3 4:StaticZone.Times 300
        StaticZone.Times 1 2 3 4 5
        ImportZone 1 2:StaticSet 3 4:StaticZone 5 6 7 8
        RemoveZone 1 2 3
        ReverseZone 1 2 3
        ZoneChangeRecord 1 2 3 4:StaticZone 5:StaticZone 6:ZoneChangeRecord.Former 7 8:Revision.Step
          9:Revision.Step
        ZoneChangeRecord.Former 1:StaticSet 2 3
        ZoneKey 1 2 3 4 5 6 7 8 9
        SigningPolicy 1 2 3 4 5 6 7 8 9 10
        SignZone 1 2:SigningPolicy 3:ZoneKey 4
        SignedSet 1:StaticSet 2
        PublishZone 1 2 3 4:SignedSet 5:RecordSetKey 6 7:CacheHorizon
        CacheHorizon 1:CacheHorizon.Entry 2:CacheHorizon.Entry
        CacheHorizon.Entry 1 2
        TransferVerdict 1 2
        SettleTransfers 1:TransferVerdict 2
        UnsignZone 1 2
        Configure 1:Settings 2 3
        SettleSettings 1 2
        RaiseLevel 1
        ReportMember 1:NodeKey 2 3 4 5 6 7
        JoinRequest 1:NodeKey 2 3 4 5 6
        AllowReplacement 1
        Member 1:NodeKey 2 3 4 5 6 7 8 9 10:NodeKey 11 12 13
        MembershipContext 1 2:Member 3:NodeKey 360:Author
        AddressPool 1 2
        AddressRange 1 2
        ClaimKey 1 2 3:ClaimKey.Owned 4
        ClaimKey.Owned 1 2
        ClaimedGuest 1 2 3
        ClaimAddress 1:AddressPool 2:ClaimKey 3:AddressRange 4:AddressRange 5:ClaimAddress.OnlyHeld
          6:ClaimAddress.Sequential 7:ClaimAddress.Random 8:ClaimAddress.InterfaceIdentifier 9
          10:ClaimAddress.Outside 11 12 13:ClaimedGuest 14 15 16 353
        ClaimAddress.Sequential
        ClaimAddress.OnlyHeld
        ClaimAddress.InterfaceIdentifier
        ClaimAddress.Random 1
        ClaimAddress.Outside 1
        ClaimAction 1:AddressPool 2:ClaimKey 3 4<4
        Claim 1:AddressPool 2:ClaimKey 3 4 5 6 7 8:ClaimedGuest 9 10 354
        Outcome 1:Outcome.Done 2:Outcome.Refusal 3:Claim 4:Outcome.Settings 5:Outcome.Admission
          6:Outcome.Dropped
        Outcome.Refusal 1 2 3 4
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
        ChangeSDN 1:ChangeSDN.Layout 2:ChangeSDN.Entry 3:ChangeSDN.Entry
        ChangeSDN.VNet 1 2 3 4
        ChangeSDN.Subnet 1 2 3 4:AddressRange
        ChangeSDN.Placement 1 2
        ChangeSDN.Layout 1:ChangeSDN.VNet 2:ChangeSDN.Subnet 3:ChangeSDN.Placement
        ChangeSDN.Entry 1 2 3 4 5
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
        GuestReport 1:Guest 2 3 4
        Host 1 2 3
        Guest 1:GuestKey 2<3 3 4 5 6<4 7 8 9 10 11 12 13 14 15:Interface 16 17:GuestSettings 18 19
          20 21 22
        Interface 1 2 3 4 5 6 7 8:Address 9 10:HeardAddress 11:AddressQuestion 12:AddressDoubt
          13:Lease 14:EndedAddress 15 16 17 18 19 20 280:Attachment
        Lease 1 2 3 4
        EndedAddress 1:Address 2
        HeardAddress 1 2 3 4 5 6 7
        AddressQuestion 1 2 3 4
        AddressDoubt 1 2 3
        Attachment 1 2 3:Attachment.Range 4 5 6 7 8
        Attachment.Range 1 2
        Address 1 2<331 3 4 5 6 7 8 9
        GuestSettings 1 2 3:MappingOverride 4 5 6 7
        MappingOverride 1 2
        Settings 1 2:Settings.Mapping 3 4 5 6:Settings.Translation 7 8 9:Settings.NameServer 10
          11:Settings.Times 12 13:Settings.Provider 14:Settings.Brake 15:Settings.Subnet 16
          17:AddedNetwork 30 50:GuestFilter 200:Settings.Provider 400 401 520
        Settings.Translation 1 2
        Settings.Mapping 1 2 3 4 5 6 7 8 9 50:GuestFilter 400:Settings.ServiceRecord
        Settings.ServiceRecord 1 2
        Settings.NameServer 1 2
        Settings.Times 1 2 3 4 5 6 7
        Settings.Provider 1 2 3 260:ProviderView 261
        Settings.Brake 1 2
        Settings.Subnet 1:AddressPool 2:AddressRange 3 4 5 6 7 8 9 10 11:AddressRange
          12:AddressRange 13
        AddedNetwork 1:Settings.Subnet 2 3 4 5 6
        ChangeNetwork 1:AddedNetwork 2:AddedNetwork
        ProviderView 1 2 3:GuestFilter 4:Settings.Translation 5 347
        GuestFilter 1 2 3 4
        SnapshotRecord 1:SnapshotHeader 2:Member 3:PendingJoin 4:ProposalLedger 5:ZoneSerial
          6:GuestEntry 7:Claim 8:ZoneBrake 9:ProviderLedger 10:OwedSets 11:ProviderLedger
          12:SnapshotEnd 13:ZoneJournal 14:Claim 15:OwnEntries 16:Revision 20:StaticZone
          21:StaticEntries 22:RecordStage 30:SignedZone 31:SignedSets 40:Secret 100:ZoneChangeRecord
          200:GuestLedger 220:ProvisionedRecords 221:Reservation 222:EndedReservation 243:BackupPart
          260:ProviderMarks 280:HostLinks 281:NetworkDevices 340:Allocation 420:UpdateKey
          421:KeyedSet 422:RecentUpdate
        SignedZone 1 2:SigningPolicy 3:ZoneKey 4 5 6 7:CacheHorizon
        SignedSets 1:SignedSet
        Secret 1 2 3:SecretCopy 4
        StaticEntry 1:StaticSet 2 3:NodeKey 4 5 100
        StaticEntries 1:StaticEntry
        RecordStage 1 2 3 4:StaticSet
        SnapshotHeader 1 2 3 4 5 6:Found 7:Settings 8 9 10:PendingSettings 11:Host 12:ReportSDN 13
          14 15 16 17:NodeKey 18 30 240:Found 241 400:ChangeSDN 520 540:ProblemKey
          600:WatchedResolver 601 602:OrphanedAliases 800:TransferVerdict
        SnapshotEnd 1
        OwedSets 1:ProviderLedger.Owed
        GuestEntry 1:Guest 2:GuestEntry.HeldName 3:GuestEntry.HeldAddress 4 5 6 7 8 9:GuestOverrides
          10 50:GuestEntry.Past 240:GuestEntry.Hiding
        GuestEntry.Hiding 1 2
        GuestEntry.HeldName 1 2 3 50
        GuestEntry.HeldAddress 1 2 3 4 50
        GuestEntry.IPv4Losses 1:GuestEntry.HeldAddress 2:GuestEntry.IPv4Losses.Last 3
        GuestEntry.IPv4Losses.Last 1 2 3
        GuestEntry.Past 1 2:GuestEntry.Past.Name 3:GuestEntry.HeldName 4:GuestEntry.HeldAddress
          5:GuestEntry.HeldAddress 6:GuestEntry.HeldAddress 7:GuestEntry.IPv4Losses 8
        GuestEntry.Past.Name 1 2
        ZoneSerial 1 2
        ZoneJournal 1 2 3 4:ZoneJournal.Step
        ZoneJournal.Step 1 2 3 4
        ZoneBrake 1 2:BrakeEvent 3:HeldSet 4 5:ZoneBrake.Reason 6:ZoneBrake.PassedGuest 7
        ZoneBrake.Reason 1 2 3 4 5
        ZoneBrake.PassedGuest 1 2 3
        BrakeEvent 1 2
        HeldSet 1:RecordSetKey 2 3 70 71
        ProviderLedger 1 3:ProviderLedger.Zone 4 261
        ProviderLedger.Owed 1:RecordSetKey 2 70
        ProviderLedger.Zone 1 2 3:BrakeEvent 4 5
        GuestLedger 1 2 3 4:BrakeEvent 5:GuestLedger.Owed 6
        GuestLedger.Owed 1:GuestKey 2
        ProviderMarks 1 2:KeptMark 3
        """)
}
