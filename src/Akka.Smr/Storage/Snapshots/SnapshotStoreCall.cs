using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>The result of a call to the snapshot store.</summary>
/// <param name="Found">The loaded record; null if there is none.</param>
/// <param name="Number">The sequence number of the loaded record.</param>
/// <param name="Failure">The failure reason, in which case it is unknown whether the call took effect; null on success.</param>
/// <param name="IsCorrupt">True if the call failed because the stored data is corrupt.</param>
internal readonly record struct StoreOutcome(object? Found, long Number, string? Failure, bool IsCorrupt = false);

/// <summary>
/// One call to the snapshot store, with a timeout. The actor stops afterwards, so a late reply is dropped. Loads are retried, because they
/// are idempotent. The effect of a failed write is unknown, so the caller decides how to proceed.
/// </summary>
internal sealed class SnapshotStoreCall(IActorRef store, TimeSpan timeout, TimeSpan retryDelay, int loadAttempts) : TimerActor
{
    /// <summary>A persistence id without data. Loading it shows that the store works.</summary>
    public const string ProbeId = "smr:=probe";

    // A second read rules out a fault of the transfer. The store is working, so a longer wait would only delay the repair.
    private static readonly TimeSpan RereadDelay = TimeSpan.FromMilliseconds(10);

    private Start? _start;
    private int _attempts;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Start start:
                _start = start;
                SendRequest();
                break;
            case LoadSnapshotResult { Snapshot: { } selected }:
                OnLoaded(selected);
                break;
            case LoadSnapshotResult or SaveSnapshotSuccess or DeleteSnapshotSuccess or DeleteSnapshotsSuccess:
                Finish(default);
                break;
            case LoadSnapshotFailed failed:
                // Corrupt data must not open the circuit breaker, which would fail the writes of all groups. A success resets it.
                if (failed.Cause.GetBaseException() is InvalidDataException)
                    store.Tell(new LoadSnapshot(ProbeId, SnapshotSelectionCriteria.Latest, long.MaxValue), ActorRefs.Nobody);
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
            case Signal.RetryDue:
                SendRequest();
                break;
            case Signal.TimedOut:
                Fail($"the snapshot store has not answered for {timeout.TotalSeconds} s");
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void SendRequest()
    {
        _attempts++;
        Timers.StartSingleTimer(nameof(SnapshotStoreCall), Signal.TimedOut, timeout);
        store.Tell(_start!.Request, Self);
    }

    private void Fail(string reason, bool isCorrupt = false)
    {
        if (_start!.Request is not LoadSnapshot || _attempts == loadAttempts)
        {
            Finish(new StoreOutcome(null, 0, reason, isCorrupt));
            return;
        }

        Timers.StartSingleTimer(nameof(SnapshotStoreCall), Signal.RetryDue, isCorrupt ? RereadDelay : retryDelay);
    }

    private void OnLoaded(SelectedSnapshot selected)
    {
        try
        {
            var record = (object?)StorageOwnerEntry.Read(selected.Snapshot) ?? StorageEnvelope.Read(selected.Snapshot);
            Finish(new StoreOutcome(record, selected.Metadata.SequenceNr, null));
        }
        catch (SerializationException failure)
        {
            FailToRead(failure);
        }
    }

    /// <summary>Only permanently unreadable data counts as corrupt. Data that another configuration can read is not lost.</summary>
    private void FailToRead(Exception failure)
    {
        var cause = StoreFailures.Find(failure, static one => one is SerializationException or InvalidDataException);
        var isCorrupt = cause is CorruptBytesException or InvalidDataException;
        Fail(cause is null || isCorrupt ? (cause ?? failure).Message : StorageEnvelope.Unreadable("The stored record", cause), isCorrupt);
    }

    private void Finish(StoreOutcome outcome)
    {
        Context.Parent.Tell(new Answered(_start!.Call, outcome), Self);
        Context.Stop(Self);
    }

    /// <summary>Starts the call with the request for the store.</summary>
    internal sealed record Start(long Call, ISnapshotRequest Request) : ILocalMessage;

    /// <summary>The result of a call, sent to the actor that made it.</summary>
    internal sealed record Answered(long Call, StoreOutcome Outcome) : ILocalMessage;

    private enum Signal
    {
        TimedOut,
        RetryDue,
    }
}
