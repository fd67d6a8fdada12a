using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Ends aggregates that have a timer or an effect, and uses their ids again. The new aggregate must get neither the old state, nor the
/// timer or the effect's reply, nor a retry of the command that ended the old one. A reply that the old one has not got is set aside.
/// </summary>
internal sealed class EndedAggregates(ClientPool clients, Func<Host, ListId, object, Task<Answer>> ask)
{
    private readonly List<Attempt> _successors = [];
    private readonly HashSet<ListId> _withLateWork = [];

    public async Task EndAndReuse(string region)
    {
        var (list, value) = (new ListId(region, $"cart-{clients.NextValue()}", clients.Now), clients.NextValue());
        var open = new Append(list.Name, [clients.NextValue()], clients.Random.Pick([AppendKind.StartsTimer, AppendKind.StartsEffect]));
        var end = new SmrCommand(new Append(list.Name, [clients.NextValue()], AppendKind.Ends), list.Name, 1);
        var script = new Attempt(new Operation("end and reuse", [new Step(list, value)]), "several nodes", clients.Now);
        if (await Send(open) is null || await Send(end) is not { } ended || await Send(new Append(list.Name, [value])) is null)
            return;
        if (open.Kind == AppendKind.StartsEffect && !ended.Lists[0].Contains(open.FollowUp().Values[0]))
            _withLateWork.Add(list);
        script.AnsweredAt = clients.Now;
        if (!clients.HasForkedSince(script.SentAt))
            _successors.Add(script);
        clients.Run.Count("aggregate ended");
        await Send(end);

        async Task<Answer?> Send(object command)
        {
            await clients.DelayUpTo(300);
            if (clients.IsStopped || clients.Run.Pick(clients.Random) is not { } host)
                return null;
            return await ask(host, list, command) is { IsDone: true } done ? done : null;
        }
    }

    /// <summary>Describes the new aggregates that do not have exactly their own value.</summary>
    public IEnumerable<string> Differences(Func<ListId, Answer> read) =>
        from script in _successors.ToList()
        let histories = clients.Log.Histories()
        where histories.Binds(script, histories.Last)
        let step = script.Operation.Steps[0]
        let answer = read(step.List)
        where !answer.IsDone || !answer.Lists[0].SequenceEqual(step.Values)
        select $"After {step}, the aggregate answers {answer} {answer.Detail}";

    /// <summary>Describes the ended aggregates whose unhandled effect is not set aside, or whose finished work is.</summary>
    public IEnumerable<string> DroppedWork(Func<string, SetAsideReport?> list)
    {
        var histories = clients.Log.Histories();
        var ended = _successors.Where(script => histories.Binds(script, histories.Last))
            .Select(static script => script.Operation.Steps[0].List).ToList();
        return
            from region in ended.GroupBy(static one => one.Part)
            let report = list(region.Key)
            from one in region
            let isSetAside = report?.Work.Any(work => work.AggregateId == one.Name)
            where isSetAside != _withLateWork.Contains(one)
            select $"{one} has ended with{(_withLateWork.Contains(one) ? "" : "out")} a pending effect. Work is set aside: {isSetAside}.";
    }
}
