using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <content>The shard's transaction clock, which a slice takes with it when it moves.</content>
internal sealed partial class HandoverParticipant
{
    public TransactionClock Clock
    {
        get => Ownership.Transactions ?? TransactionClock.Zero;
        set => Ownership = Ownership with { Transactions = value };
    }

    /// <summary>
    /// Keeps a restored shard out of transactions if it shares any with another region, which may have been restored to another moment.
    /// The shards of one region are always restored to the same moment.
    /// </summary>
    public void RequireVerification(Succession succession)
    {
        if (!succession.IsRecovery && Clock.Dependencies.Keys.Any(group => TransactionClock.RegionOf(group) != options.Region))
            Clock = Clock with { IsUnverified = true };
    }

    public bool Confirm(ConfirmTransactions command)
    {
        if (Clock.IsUnverified || command.Stamp > Clock.Stamp)
            Clock = Clock.Advance(command.Stamp, fence: 0, []) with { IsUnverified = false };
        return true;
    }

    /// <summary>Returns why the shard cannot take a batch that may have locks; null if it can.</summary>
    private string? ObjectionTo(TransferBatch batch) => batch.Stamp > 0 && !shard.ReplicatesDecisions
        ? $"The aggregates take part in transactions, and shard {options.Number} still replicates commands. Wait until it has switched."
        : null;

    private void AdoptClock(TransferBatch batch)
    {
        if (batch.Stamp > 0)
            Clock = Clock.Advance(batch.Stamp, batch.Fence, []);
    }
}
