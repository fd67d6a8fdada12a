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
    /// Keeps a restored shard out of all transactions if it shares any with another region, which may have been restored to another moment.
    /// Any other shard stays out only of those with other regions. The shards of one region are always restored to the same moment.
    /// </summary>
    public void RequireVerification(Succession succession)
    {
        if (succession.IsRecovery)
            return;
        Clock = Clock with
        {
            IsUnverified = Clock.IsUnverified || Clock.Dependencies.Keys.Any(group => TransactionClock.RegionOf(group) != options.Region),
            Restored = Clock.Restored?.AfterRestore(Clock.Stamp) ?? new RestoredStamps(Clock.Stamp),
        };
    }

    /// <summary>Applies only while the shard is out of service, so that a late duplicate has no effect.</summary>
    public Holdings RequireComparison(AwaitComparison command)
    {
        if (Ownership.IsUnconfirmed)
            Clock = Clock with { Restored = (Clock.Restored ?? new(long.MaxValue)).AfterRecovery(Clock.Stamp, command.Except) };
        return Describe();
    }

    public bool Confirm(ConfirmTransactions command)
    {
        if (Clock.IsUnverified || command.Stamp > Clock.Stamp)
            Clock = Clock.Advance(command.Stamp, fence: 0, []) with { IsUnverified = false };
        if (Clock.Restored is { } restored)
            Clock = Clock with { Restored = restored.AfterComparison(command.ComparedWith, command.Stamp) };
        return true;
    }

    /// <summary>Removes every record of the transactions with a region.</summary>
    public void Forget(string region)
    {
        if (Clock.Dependencies.Keys.Where(group => TransactionClock.RegionOf(group) == region).ToList() is [_, ..] groups)
            Clock = Clock with { Dependencies = Clock.Dependencies.RemoveRange(groups) };
    }

    /// <summary>Returns why the shard cannot take a batch that may have locks; null if it can.</summary>
    private string? ObjectionTo(TransferBatch batch) => batch.Stamp > 0 && !shard.ReplicatesDecisions
        ? $"The aggregates take part in transactions, and shard {options.Number} still replicates commands. Wait until it has switched."
        : null;

    private void AdoptClock(TransferBatch batch)
    {
        if (batch.Stamp > 0)
            Clock = Clock.Advance(batch.Stamp, batch.Fence, []);
        if (batch.ComparedWith is { } compared && Clock.Restored is null)
            Clock = Clock with { Restored = RestoredStamps.OfNewShard(compared) };
    }
}
