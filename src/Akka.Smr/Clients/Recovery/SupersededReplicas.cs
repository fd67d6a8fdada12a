using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Clients.Recovery;

/// <summary>Drives one call that makes a replica give up its log of an earlier epoch, once the successor's leader has answered.</summary>
internal sealed class SupersededReplicas(SmrClient client, CancellationToken cancellationToken)
{
    private readonly GroupRecovery _recovery = new(client, progress: null, cancellationToken);
    private readonly RecoveryRequest _inspect = new(client.Group, RecoveryStep.Inspect);

    public Task<SmrResult<bool>> Discard(string address, bool discardLostCommands)
    {
        ArgumentNullException.ThrowIfNull(address);
        if (!AddressCache.TryParse(address, out _))
        {
            throw new ArgumentException(
                $"\"{address}\" is not the address of a node. Write it as in akka.tcp://store@10.0.0.4:4051.", nameof(address));
        }

        return discardLostCommands ? Discard(address) : throw new ArgumentException(
            "The call discards the commands and events that only this replica has. Copy its storage if you need them, and pass true.",
            nameof(discardLostCommands));
    }

    private async Task<SmrResult<bool>> Discard(string address)
    {
        try
        {
            var own = await Ask(_inspect, address, static report => report.Stage != SurvivorStage.Starting).ConfigureAwait(false);
            if (!own.HasData && SurvivorSet.IsUsable(own) && !own.RecoveryFence.IsSuperseded)
                return new SmrResult<bool> { Outcome = SmrOutcome.Done, Value = false };
            Check(own, address);
            var leader = await FindLeader(own, address).ConfigureAwait(false);
            var request = _inspect with { Step = RecoveryStep.Discard, Successor = leader.Group };
            if (own.Stage == SurvivorStage.Running)
                await Supersede().ConfigureAwait(false);
            var after = await Ask(request, address, HasFollowed).ConfigureAwait(false);
            return HasFollowed(after)
                ? new SmrResult<bool> { Outcome = SmrOutcome.Done, Value = true }
                : throw Rejected(SmrRejection.Unavailable, address, $"it has not finished. Call again. {after.Fault}");

            bool HasFollowed(SurvivorReport report) => SurvivorSet.IsUsable(report) && report.Group == leader.Group;

            // A replica that has just started may not have met its successor yet.
            Task Supersede() => leader.Group == own.Group
                ? throw NotSuperseded(own, address)
                : Ask(request with { Step = RecoveryStep.Supersede }, address,
                    report => report.RecoveryFence.IsSuperseded || HasFollowed(report));
        }
        catch (SmrRejectedException rejected)
        {
            return new SmrResult<bool> { Outcome = SmrOutcome.Rejected, Rejection = rejected.Reason, Detail = rejected.Message };
        }
    }

    /// <summary>A corrupt replica cannot report its group. It ignores the request unless its data is of an earlier epoch.</summary>
    private void Check(SurvivorReport own, string address)
    {
        if (own.Stage == SurvivorStage.Starting)
            throw Rejected(SmrRejection.Unavailable, address, $"it is still reading its storage. Call again. {own.Fault}");
        if (own.Stage is not (SurvivorStage.Unusable or SurvivorStage.Running) && !own.RecoveryFence.IsSuperseded)
            throw NotSuperseded(own, address);
        if (own.IsOutdated)
            throw Rejected(SmrRejection.InvalidChange, address, FeatureLevels.DescribeOutdated("its node"));
    }

    private async Task<SurvivorReport> FindLeader(SurvivorReport own, string address)
    {
        var reports = await _recovery.Survey(_inspect, [address], Leads, discovers: true, needsOnlyOne: true).ConfigureAwait(false);
        return reports.Find(Leads) ?? throw Rejected(
            SmrRejection.NoLeader, address,
            "no leader of its successor has answered, so its data may be the last copy. Start the successor's members, and call again "
            + "through one of their nodes.");

        bool Leads(SurvivorReport report) => report is { IsLeader: true, Stage: SurvivorStage.Running }
            && (own.Group == default || report.Group.Succeeds(own.Group) || IsOfRunningGroup(report))
            && report.Group.Epoch >= own.RecoveryFence.Epoch;

        bool IsOfRunningGroup(SurvivorReport report) => own.Stage == SurvivorStage.Running && report.Group == own.Group;
    }

    private async Task<SurvivorReport> Ask(RecoveryRequest request, string address, Predicate<SurvivorReport> isSettled) =>
        await _recovery.Survey(request, [address], isSettled, needsOnlyOne: true).ConfigureAwait(false) is [var report, ..]
            ? report
            : throw Rejected(SmrRejection.Unavailable, address, "it has not answered. Start its node, or correct the address.");

    private SmrRejectedException NotSuperseded(SurvivorReport own, string address) =>
        Rejected(SmrRejection.InvalidChange, address, $"no recovery or promotion has superseded it. {own.Fault}");

    private SmrRejectedException Rejected(SmrRejection reason, string address, string why) =>
        new(reason, $"Cannot discard the replica of the group \"{client.Group}\" at {address}: {why}".TrimEnd());
}
