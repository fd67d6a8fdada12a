using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Ends aggregates that have a timer or an effect, and uses their ids again. The new aggregate must get neither the old state, nor the
/// timer or the effect's reply, nor a retry of the command that ended the old one.
/// </summary>
internal sealed class EndedAggregates(ClientPool clients, Func<Host, ListId, object, Task<Answer>> ask)
{
    private readonly List<Attempt> _successors = [];

    public async Task EndAndReuse(string region)
    {
        var (list, value) = (new ListId(region, $"cart-{clients.NextValue()}", clients.Now), clients.NextValue());
        var open = new Append(list.Name, [clients.NextValue()], clients.Random.Pick([AppendKind.StartsTimer, AppendKind.StartsEffect]));
        var end = new SmrCommand(new Append(list.Name, [clients.NextValue()], AppendKind.Ends), list.Name, 1);
        var script = new Attempt(new Operation("end and reuse", [new Step(list, value)]), "several nodes", clients.Now);
        if (!await Send(open) || !await Send(end) || !await Send(new Append(list.Name, [value])))
            return;
        script.AnsweredAt = clients.Now;
        if (!clients.HasForkedSince(script.SentAt))
            _successors.Add(script);
        clients.Run.Count("aggregate ended");
        await Send(end);

        async Task<bool> Send(object command)
        {
            await clients.DelayUpTo(300);
            return !clients.IsStopped && clients.Run.Pick(clients.Random) is { } host && (await ask(host, list, command)).IsDone;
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
}
