using Akka.Smr.Protocol.Sites;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// The third site's state machine: a linearizable register of the primary. It needs no clock. A node that reads its own site holds the
/// lease from the time of its request, and a site that replaces the holder waits out the duration on its own clock. Renewals are queries,
/// so the log grows only when the primary changes.
/// </summary>
internal sealed class SiteLeaseMachine : StateMachineActor<LeaseState>
{
    public SiteLeaseMachine()
        : base(new LeaseState())
    {
        Command<ClaimLease>((state, claim) => Replying(Claim(state, claim, Apply.NewGuid())));
        Command<SettleLease>(static (state, settle) => Replying(settle.Claim == state.Claim ? state with { IsSettled = true } : state));
        Command<RetireLeaseTerms>(static (state, retire) =>
            Replying(state with { RetiredVersion = Math.Max(state.RetiredVersion, retire.Version) }));
        Query<GetLeaseState>(static (state, _) => state);
        Snapshot(static state => state, static saved => saved);
    }

    public static LeaseState Claim(LeaseState state, ClaimLease claim, Guid id)
    {
        var (held, record) = (state.Record, claim.Record);
        if (held is not null && record.Primary == held.Primary)
            return state with { Record = held.Merge(record), Duration = claim.Duration > state.Duration ? claim.Duration : state.Duration };
        return held is not null && record.Term <= held.Term ? state : new LeaseState
        {
            Record = record,
            Claim = id,
            RetiredVersion = state.RetiredVersion,
            Duration = claim.Duration,
            PreviousDuration = state.Duration,
            WasPreviousLeased = held?.ServesWithoutLease(held.Primary) == false,

            // After a switch-over the previous holder has no groups left. An empty register may have been wiped, so it always waits.
            IsSettled = state.IsSettled && record is { Change: SiteChange.SwitchOver, IsComplete: true },
        };
    }

    private static (LeaseState Next, object? Reply) Replying(LeaseState state) => (state, state);
}
