using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Replicas.Effects;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Lists, retries and discards the work that a region's shards have set aside.</summary>
internal sealed class SetAsideCalls(SmrClient coordinator, RegionGroups groups, CancellationToken cancellationToken)
{
    // Leaves room for the page's position.
    private int PageBytes => groups.Settings.Group.Raft.MaxCommandBytes / 2;

    public async Task<SmrResult<SetAsideReport>> List()
    {
        var read = await ReadPlan().ConfigureAwait(false);
        if (read is not { IsDone: true, Value: { } plan })
            return NotDone<RegionPlan, SetAsideReport>(read);
        int[] numbers = [.. plan.Slices.Concat(plan.Handovers.Select(static handover => handover.To)).Distinct().Order()];
        var asked = Task.WhenAll(numbers.Select(number => FailingCallsOf(groups.ClientOf(number, plan), plan.AddressesOf(number))));
        var shards = await Task.WhenAll(numbers.Select(number => ListOf(groups.ClientOf(number, plan)))).ConfigureAwait(false);
        var calls = await asked.ConfigureAwait(false);
        if (cancellationToken.IsCancellationRequested)
            return new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.Canceled, Detail = "The caller stopped waiting." };
        return new SmrResult<SetAsideReport>
        {
            Value = new SetAsideReport
            {
                Work = [.. shards.SelectMany(static work => work ?? []).OrderBy(static work => work.FailedAt)],
                FailingCalls = [.. calls.SelectMany(static ofShard => ofShard)],
                UnreachableShards = [.. numbers.Where((_, index) => shards[index] is null)],
            },
        };
    }

    public async Task<SmrResult<bool>> Resolve(string id, ResolveSetAsideWork command)
    {
        var read = await ReadPlan().ConfigureAwait(false);
        if (read is not { IsDone: true, Value: { } plan })
            return NotDone<RegionPlan, bool>(read);
        if (!plan.IsFounded)
            return new() { Value = false };
        var shard = groups.ClientOf(plan.Slices[Slices.Of(id)], plan);
        if (!command.Retries && command.Name.StartsWith(FailingCall.Prefix, StringComparison.Ordinal))
            return await shard.DiscardCallOf(id, command.Name, cancellationToken).ConfigureAwait(false);
        var result = await shard.Execute<object>(new AggregateCommand(id, command), cancellationToken).ConfigureAwait(false);
        return result switch
        {
            { IsDone: false } => NotDone<object, bool>(result),
            { Value: bool wasFound } => new() { Value = wasFound, Index = result.Index, Term = result.Term },
            _ => new()
            {
                Outcome = SmrOutcome.Rejected,
                Rejection = SmrRejection.Overloaded,
                Detail = $"The aggregate \"{id}\" is moving to another shard. Repeat the request when the split or merge has ended.",
            },
        };
    }

    private static SmrResult<TTo> NotDone<TFrom, TTo>(SmrResult<TFrom> result) =>
        new() { Outcome = result.Outcome, Rejection = result.Rejection, Unknown = result.Unknown, Detail = result.Detail };

    private Task<SmrResult<RegionPlan>> ReadPlan() =>
        PlanRequest.Ask<RegionPlan>(coordinator, new ShowPlan(), MessageKind.Query, cancellationToken);

    /// <summary>Asks every member, because a follower would answer a linearizable query, and only a leader knows these calls.</summary>
    private async Task<IEnumerable<SetAsideWork>> FailingCallsOf(SmrClient shard, IReadOnlyList<string> members)
    {
        var (proxy, caller, asked) = shard.NewCall<List<SmrResult<object?>>>(cancellationToken);
        proxy.QueryMembers(new ListSetAsideWork("", PageBytes) { OnlyCalls = true }, members, caller);
        var answers = (await asked.ConfigureAwait(false)).Value ?? [];
        return answers.SelectMany(static answer => (answer.Value as SetAsidePage)?.FailingCalls ?? []).DistinctBy(static call => call.Name);
    }

    /// <summary>Returns null if the shard does not answer.</summary>
    private async Task<List<SetAsideWork>?> ListOf(SmrClient shard)
    {
        List<SetAsideWork> work = [];
        for (var after = ""; after is not null;)
        {
            var query = new ListSetAsideWork(after, PageBytes);
            var page = await shard.Query<SetAsidePage>(query, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
            if (page is not { IsDone: true, Value: { } found })
                return null;
            work.AddRange(found.Items);
            after = found.Next;
        }

        return work;
    }
}
