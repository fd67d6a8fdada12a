using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft;

/// <summary>
/// The behaviour of a replica that has halted. It refuses all requests. If it has found a second history, it first stores that fact and
/// reports the halt afterwards, so that a restart cannot return it to service.
/// </summary>
internal static class HaltedReplica
{
    /// <summary>Writes the record of a conflict, now or after the record in flight.</summary>
    public static void StoreConflict(RaftState state)
    {
        if (state.Storage.NextForConflict(state.Conflict!) is { } record)
            state.Effects.Add(Effect.Persist(record));
    }

    public static void OnInput(RaftState state, in Input input)
    {
        switch (input.Kind)
        {
            case InputKind.Proposed:
                state.Effects.Add(Effect.Refused(input.Proposals, RefusalReason.Halted, Identity.None));
                break;
            case InputKind.ReadRequested:
                state.Effects.Add(Effect.ReadFailed(input.Waiters, RefusalReason.Halted, Identity.None));
                break;
            case InputKind.ChangeRequested:
                state.Effects.Add(Effect.ChangeDone(input.Number, ChangeOutcome.Refused, RefusalReason.Halted, Identity.None));
                break;
            case InputKind.TransferRequested:
                state.Effects.Add(Effect.TransferDone(input.Number, ChangeOutcome.Refused, RefusalReason.Halted, Identity.None));
                break;
            case InputKind.Persisted or InputKind.StorageFailed
                when state.Conflict is { } conflict && input.Number == state.Storage.InFlight:
                OnWriteEnded(state, conflict, isDurable: input.Kind == InputKind.Persisted);
                break;
            default:
                break;
        }
    }

    private static void OnWriteEnded(RaftState state, string conflict, bool isDurable)
    {
        if (isDurable && !state.Storage.HasIssuedConflict)
        {
            state.Storage.Complete();
            StoreConflict(state);
            return;
        }

        state.Conflict = null;
        state.Effects.Add(Effect.Halt(HaltReason.TwoHistories, conflict));
    }
}
