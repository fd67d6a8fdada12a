using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Base class for tests in which a command arrives between two pieces of a snapshot.</summary>
public abstract class OverlappingSnapshotTest(string config = "") : MachineTest(config)
{
    /// <summary>Applies a command after the first piece of a snapshot. Returns the last piece, or the failure.</summary>
    private protected object EndOfSnapshot(Replica replica, Action? afterCommand = null)
    {
        (_, var at, object last) = BeginSnapshot(replica);
        replica.Probe.ExpectMsg<EntriesApplied>();
        afterCommand?.Invoke();
        for (; last is AppendSnapshot { IsLast: false }; last = replica.Probe.ExpectMsg<object>())
            replica.Tell(new SnapshotAppended(at));
        return last;
    }

    private protected void AssertSnapshotFails(Replica replica, string reason)
    {
        Assert.Contains(reason, Assert.IsType<AbandonSnapshot>(EndOfSnapshot(replica)).Reason);
        ExpectErrorLogged();
    }

    /// <summary>Takes the first piece of a snapshot, and sends another command.</summary>
    private protected (Replica Replica, EntryId At, AppendSnapshot Piece) BeginSnapshot(Replica replica)
    {
        var at = replica.Apply(Script.Command("increment"))[0].At;
        replica.Tell(new TakeSnapshot(MetaOf(at), replica.Self));
        replica.Tell(new ApplyEntries(new[] { Script.Command("increment") }, WantReplies: false));
        return (replica, at, replica.Probe.ExpectMsg<AppendSnapshot>());
    }
}
