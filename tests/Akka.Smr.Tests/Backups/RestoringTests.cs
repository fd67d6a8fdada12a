using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.Feeds;
using Akka.Smr.Tests.Scheduling;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>Tests restoring a state machine from a backup that is delivered through the log.</summary>
public sealed class RestoringTests : MachineTest
{
    private LogIndex _next;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Hazard(72)]
    public void Restored_group_keeps_state_and_sessions_and_starts_its_log_at_a_much_higher_index(bool hasSnapshot)
    {
        var old = StartLedger();
        old.Reply(Script.InSession("s", 1, new Add("a", 5)));
        var snapshot = hasSnapshot ? Script.All[^1].Id : EntryId.Zero;
        var pieces = hasSnapshot ? old.Capture(snapshot) : [];
        old.Reply(Script.InSession("s", 2, new Add("a", 7)));

        var restored = AwaitBackup(StartLedger(), Script.Last);
        Restore(restored, Backup(snapshot, pieces), at: 0);

        Assert.True(_next.Value > 1L << 32);
        Assert.Equal(new Sum(12), restored.Value(new Get("a")));
        restored.Apply(Next(EntryKind.SessionCommand, Script.InSession("s", 2, new Add("a", 7)).Payload));
        Assert.Equal(new Sum(12), restored.Value(new Get("a")));
        restored.Apply(Next(EntryKind.SessionCommand, Script.InSession("s", 3, new Add("a", 1)).Payload));
        Assert.Equal(new Sum(13), restored.Value(new Get("a")));
    }

    [Fact]
    public void Queries_are_refused_until_the_restore_completes()
    {
        Run(StartLedger(), 3);
        var restored = AwaitBackup(StartLedger(), Script.Last);
        Assert.Equal(ReplyKind.Refused, restored.Ask(new Get("key-01")).Kind);
        Restore(restored, Backup(EntryId.Zero, []), at: 0);
        Assert.Equal(ReplyKind.Done, restored.Ask(new Get("key-01")).Kind);
    }

    [Fact]
    public void Restore_can_stop_at_an_earlier_index()
    {
        Run(StartLedger(), 3);
        var restored = AwaitBackup(StartLedger(), Script.Last);
        Restore(restored, Backup(EntryId.Zero, []), at: 2);
        Assert.Equal(new Sum(2), restored.Value(new Get("key-01")));
        Assert.Equal(new Sum(0), restored.Value(new Get("key-02")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Unusable_backup_fails_and_a_later_one_is_restored(bool isDamaged)
    {
        Run(StartLedger(), 3);
        var backup = Backup(EntryId.Zero, []);
        var unfit = backup.ToArray();
        unfit[^40] ^= isDamaged ? (byte)1 : (byte)0;

        var restored = AwaitBackup(StartLedger(), Script.Last);
        restored.Tell(new ApplyEntries(new[] { Part(unfit, 0, isDamaged ? 0 : 4, isLast: true) }, WantReplies: true));
        var fault = Encoding.UTF8.GetString(restored.Probe.ExpectMsg<EntriesApplied>().Outcomes.Span[0].Payload.Span);
        Assert.Contains(isDamaged ? "is corrupt" : "4 is to be restored", fault, StringComparison.Ordinal);

        Restore(restored, backup, at: 0);
        Assert.Equal(new Sum(3), restored.Value(new Get("key-02")));
    }

    [Fact]
    public void Restored_timers_do_not_fire_until_scheduled_work_is_resumed()
    {
        var hotel = Start(Props.Create<Hotel>());
        hotel.Apply(Script.Command(new Book("7", TimeSpan.FromSeconds(5))));
        var restored = AwaitBackup(Start(Props.Create<Hotel>()), Script.Last);
        Restore(restored, Backup(EntryId.Zero, []), at: 0);
        Script.ClusterTime = TimeSpan.FromMinutes(1);

        restored.Apply(Next(EntryKind.TimeDue, default));
        Assert.Equal(["7 booked"], LinesOf(restored));

        restored.Apply(Next(EntryKind.RestorePart, RestorePart.ResumeMarker));
        restored.Apply(Next(EntryKind.TimeDue, default));
        Assert.Equal(2, LinesOf(restored).Count);
    }

    [Fact]
    [Hazard(72)]
    public void Restored_feed_starts_empty_at_a_much_higher_sequence_number()
    {
        var paper = Start(Props.Create<Newspaper>());
        paper.Apply(Script.Command(new Print("old", 40, 3000)));
        var restored = AwaitBackup(Start(Props.Create<Newspaper>()), Script.Last);
        var feed = Restore(restored, Backup(EntryId.Zero, []), at: 0).Feed!;
        Assert.True(feed.IsRestored && feed.Closed.Count == 0 && feed.State.Closed.IsEmpty && feed.State.Open.Count == 0);
        Assert.True(feed.State.First > 1L << 32);
    }

    private List<string> LinesOf(Replica hotel) => ((Diary)hotel.Value(new GetDiary())!).Lines;

    /// <summary>Bootstraps a group that waits for a restore, like a replica that has read the backup's header.</summary>
    private Replica AwaitBackup(Replica replica, long last)
    {
        var founding = new EntryId(new LogIndex(RestoreIndexGap.StartIndexAfter(last)), new Term(1));
        replica.Tell(new RestoreSnapshot(MetaOf(founding), replica.Self));
        Assert.True(replica.Probe.ExpectMsg<MachineStarted>().AwaitsBackup);
        replica.Probe.ExpectMsg<EntriesApplied>();
        _next = founding.Index.Next;
        return replica;
    }

    /// <summary>Delivers the backup in two parts, with the first part duplicated.</summary>
    private EntriesApplied Restore(Replica replica, byte[] backup, long at)
    {
        var half = backup.Length / 2;
        var first = Part(backup[..half], 0, at, isLast: false);
        var again = Part(backup[..half], 0, at, isLast: false);
        replica.Tell(new ApplyEntries(new[] { first, again }, WantReplies: false));
        replica.Probe.ExpectMsg<EntriesApplied>();

        replica.Tell(new ApplyEntries(new[] { Part(backup[half..], half, at, isLast: true) }, WantReplies: false));
        Assert.False(replica.Probe.ExpectMsg<MachineStarted>().AwaitsBackup);
        return replica.Probe.ExpectMsg<EntriesApplied>();
    }

    private Entry Part(byte[] bytes, long offset, long at, bool isLast) =>
        Next(EntryKind.RestorePart, new RestorePart(offset, at, isLast, bytes).Encode());

    private Entry Next(EntryKind kind, ReadOnlyMemory<byte> payload)
    {
        var entry = new Entry(new EntryId(_next, new Term(1)), kind, Script.ClusterTime.Ticks, DateTime.UnixEpoch.Ticks, payload);
        _next = _next.Next;
        return entry;
    }

    /// <summary>Builds a backup: a snapshot, the script's entries after it, and a checksum.</summary>
    private byte[] Backup(EntryId snapshot, List<byte[]> pieces)
    {
        var header = new BackupHeader(
            MetaOf(snapshot, pieces.Sum(piece => piece.Length)),
            new LogIndex(Script.Last),
            Script.ClusterTime.Ticks,
            DateTime.UnixEpoch.Ticks);
        var bytes = new List<byte>(header.Encode());
        bytes.AddRange(pieces.SelectMany(piece => piece));
        foreach (var entry in Script.All.Skip((int)snapshot.Index.Value))
        {
            var written = new byte[EntryCodec.SizeOf(entry)];
            EntryCodec.Write(entry, written);
            bytes.AddRange(written);
        }

        return [.. bytes, .. SHA256.HashData([.. bytes])];
    }
}
