using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>What came of a call to the snapshot store.</summary>
/// <param name="Found">What was loaded; null if nothing is there.</param>
/// <param name="Number">The number under which it was found.</param>
/// <param name="Failure">Why it is unknown whether the call was done, or null if it was.</param>
/// <param name="IsDamage">Whether it failed because what is stored there can't be what was stored.</param>
internal readonly record struct StoreOutcome(object? Found, long Number, string? Failure, bool IsDamage = false);

/// <summary>
/// One call to the snapshot store. It waits for the answer so long and no longer, and takes with it whatever answer comes late. Loads are
/// repeated, since nothing is lost by that; what a failed write has done is unknown, so its caller decides.
/// </summary>
internal sealed class SnapshotStoreCall(IActorRef store, TimeSpan timeout, TimeSpan rest) : UntypedActor, IWithTimers
{
    private const int LoadAttempts = 3;

    private Start? _start;
    private int _attempts;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Start start:
                _start = start;
                Ask();
                break;
            case LoadSnapshotResult { Snapshot: { } selected }:
                Take(selected);
                break;
            case LoadSnapshotResult or SaveSnapshotSuccess or DeleteSnapshotSuccess or DeleteSnapshotsSuccess:
                End(default);
                break;
            case LoadSnapshotFailed failed:
                FailToRead(failed.Cause);
                break;
            case SaveSnapshotFailure failed:
                Fail(failed.Cause.Message);
                break;
            case DeleteSnapshotFailure failed:
                Fail(failed.Cause.Message);
                break;
            case DeleteSnapshotsFailure failed:
                Fail(failed.Cause.Message);
                break;
            case Rested:
                Ask();
                break;
            case Overdue:
                Fail($"the snapshot store has not answered for {timeout.TotalSeconds} s");
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Ask()
    {
        _attempts++;
        Timers.StartSingleTimer(nameof(SnapshotStoreCall), Overdue.Instance, timeout);
        store.Tell(_start!.Request, Self);
    }

    private void Fail(string reason, bool isDamage = false)
    {
        if (_start!.Request is not LoadSnapshot || _attempts == LoadAttempts)
        {
            End(new StoreOutcome(null, 0, reason, isDamage));
            return;
        }

        Timers.StartSingleTimer(nameof(SnapshotStoreCall), Rested.Instance, rest);
    }

    private void Take(SelectedSnapshot selected)
    {
        try
        {
            End(new StoreOutcome(StorageEnvelope.Read(selected.Snapshot), selected.Metadata.SequenceNr, null));
        }
        catch (SerializationException failure)
        {
            FailToRead(failure);
        }
    }

    /// <summary>Damaged is only what nobody can read: what another configuration reads is not lost.</summary>
    private void FailToRead(Exception failure)
    {
        var cause = failure;
        while (cause is not (null or SerializationException or InvalidDataException))
            cause = cause.InnerException;
        var isDamage = cause is CorruptBytesException or InvalidDataException;
        Fail(cause is null || isDamage ? (cause ?? failure).Message : StorageEnvelope.Unreadable("What is stored", cause), isDamage);
    }

    private void End(StoreOutcome outcome)
    {
        Context.Parent.Tell(new Answered(_start!.Call, outcome), Self);
        Context.Stop(Self);
    }

    /// <summary>To a call: what to ask the store for.</summary>
    internal sealed record Start(long Call, ISnapshotRequest Request) : ILocalMessage;

    /// <summary>From a call, to the one who made it.</summary>
    internal sealed record Answered(long Call, StoreOutcome Outcome) : ILocalMessage;

    private sealed record Overdue : ILocalMessage
    {
        public static Overdue Instance { get; } = new();
    }

    private sealed record Rested : ILocalMessage
    {
        public static Rested Instance { get; } = new();
    }
}
