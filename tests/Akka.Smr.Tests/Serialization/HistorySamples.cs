using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Samples of the fields with which replicas compare their histories.</summary>
internal static class HistorySamples
{
    public static IEnumerable<object> Of(SnapshotMeta snapshot, Identity member)
    {
        var (group, term) = (snapshot.Group, snapshot.Id.Term);
        var start = new EntryFingerprint(snapshot.Id, ulong.MaxValue);
        var lineage = LogLineage.TryCreate([new EntryFingerprint(new EntryId(new LogIndex(7), new Term(2)), 0), start])!;
        var record = new StorageRecord(12, null, null, null, default) { Committed = snapshot.Id.Index, Conflict = "two" };
        var discard = StorageRecord.Discarding(11, new HardState(term, member), new LogPromises(snapshot.Id, start, new(5), false));
        var gap = new RestoreIndexGap(3, 6) { AfterTerm = 1 };
        var kept = new KeptLog(lineage, 2) { PromotedSite = "west", HasLostEvents = true };
        var ancestry = new LogAncestry(LogLineage.Unknown, [new(group, gap) { IsMerged = true }, new(group, gap) { Kept = kept }])
        {
            Events = EventCoverage.Complete,
        };
        var waivers = new SiteWaivers("west", 5, [new Waiver(group, [1000])]);
        return
        [
            new Envelope(group, member, member, term, new AppendEntries(1, snapshot.Id, default, default) { PreviousTermHash = 9 })
            {
                TermStart = start, IsTermStartCommitted = true,
            },
            new Envelope(group, member, member, term, new InstallSnapshot(1, snapshot with { Lineage = lineage })),
            new FetchedEntries(1, FetchAnswer.Described, group) { Committed = start },
            new FetchedEntries(1, FetchAnswer.Entries, group) { Term = term },
            new FetchEntries(1, member, false) { Cut = start },
            new CutReply(1, CutStep.Cut, "a", true) { Position = new CutPosition("a", "a", group, 3, 2) { TermHash = ulong.MaxValue } },
            new SiteReport(1, "w1", "there", new SiteState(SiteRecord.Initial("east")))
            {
                Replicas = [new ReplicaProgress("a", "a") { Stored = 3, Term = 2, TermStart = 1, TermHash = ulong.MaxValue }],
            },
            new GroupExists("bank", group, snapshot.Id.Index) { Committed = snapshot.Id, Lineage = lineage },
            new SurvivorReport(snapshot.Configuration.Members[0], SurvivorStage.Stopped) { LastCommitted = start, Lineage = lineage },
            JournalRecord.Of(new StoredRecord(group, member, 4, 2, new HardState(term, member), record)),
            JournalRecord.Of(new StoredRecord(group, member, 4, 2, new HardState(term, member), record) { MayBeClone = true }),
            new CutReply(1, CutStep.Cut, "a", true) { Position = new CutPosition("a", "a", group, 3, 2) { LastReceipt = 5 } },
            new BackupPart(default, default, "there", 3) { Receipts = new byte[] { 4 } },
            new BackupPart(default, default, "there", 3) { Group = group, IsIncrement = true },
            new ReadBackup(default) { Archived = new ArchivePosition(7, group, snapshot.Id, 9) },
            new ReadBackup(default) { Archived = new ArchivePosition(7, Segment: 8) },
            new ReadBackup(default) { Archived = new ArchivePosition(7) { IsFinal = true } },
            new BootstrapHello("bank", snapshot.Configuration.Members[0], true, default) { MembersHash = 7 },
            new BackupPart(default, default, "there", 3) { HasServed = true, ContradictsArchive = true },
            JournalRecord.Of(new StoredRecord(group, member, 4, 12, new HardState(term, member), discard)),
            StorageIdentity.Of("bank", member, "bank", new StorageReplacement(group, [new StorageId(3), new StorageId(-4)])),
            new Envelope(group, member, member, term, new AppendResponse(1, false, default, snapshot.Id) { RepairIncarnation = 13 }),
            new Envelope(group, member, member, term, new HeartbeatResponse(1, 2, default, 0, 7) { RepairIncarnation = 13 }),
            new RecoveryRequest("bank", RecoveryStep.Inspect) { Repairing = snapshot.Configuration.Members[0], Replaces = new(-4) },
            new SurvivorReport(snapshot.Configuration.Members[0], SurvivorStage.Running)
            {
                VoteFloor = snapshot.Id, CanRepair = true,
            },
            new SurvivorReport(snapshot.Configuration.Members[0], SurvivorStage.Running) { MayBeClone = true },
            new SurvivorReport(snapshot.Configuration.Members[0], SurvivorStage.Running) { DiscardEpoch = 4000 },
            new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], LacksSiteLease = true }),
            new ReadBackup(default) { Archived = new ArchivePosition(7, group, snapshot.Id, 9, 8, start.TermHash) },
            new BackupPart(default, default, "there", 3) { Ancestry = new LogAncestry(lineage, [new(default, gap)]).Encode() },
            new SiteReport(1, "w1", "there", new SiteState(SiteRecord.Initial("east")))
            {
                Replicas = [new ReplicaProgress("a", "a") { HasOtherHistory = true }],
            },
            new GroupExists("bank", group, default) { Ancestry = ancestry },
            new RecoveryRequest("bank", RecoveryStep.Discard) { WantsAncestry = true },
            new SurvivorReport(snapshot.Configuration.Members[0], SurvivorStage.Running) { Ancestry = ancestry },
            new FetchEntries(0, member, false) { Holds = group },
            new FetchedEntries(0, FetchAnswer.Described, group) { Ancestry = ancestry },
            new SiteState(SiteRecord.Initial("east")) { Waivers = waivers },
            new SiteHello("west", SiteRecord.Initial("east"), [], []) { WaiversNumber = 5, Waivers = waivers },
        ];
    }
}
