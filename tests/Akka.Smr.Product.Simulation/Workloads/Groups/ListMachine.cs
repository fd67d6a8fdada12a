using Akka.Actor;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Product.Simulation.Workloads.Groups;

/// <summary>Keeps lists in memory, and changes them in place.</summary>
internal class ListMachine : StateMachineActor
{
    public ListMachine()
    {
        Command(compute: static (Append append) => append with { }, apply: (_, copy) => Handle(copy));
        Command<EffectGivenUp>(givenUp => Handle(((Charge)givenUp.Message).Cause.FollowUp()));
        Query<ReadList>(read => Numbers.Of(Lists.GetValueOrDefault(read.List, [])));
        Snapshot<SummarizedList>(() => [.. Lists.Select(list => SummarizedList.Of(list.Key, [.. list.Value]))], Lists.Clear, Take);
    }

    private SortedDictionary<string, List<int>> Lists { get; } = new(StringComparer.Ordinal);

    /// <summary>Starts or cancels a command's timer or effect. Returns the values to append.</summary>
    public static int[] Schedule(Append append, ReplicatedTimers timers, ReplicatedEffects effects, ApplyContext apply, bool isRefused)
    {
        if (append.Kind == AppendKind.StartsTimer || isRefused)
            timers.StartSingleTimer($"{append.List} {append.Values[0]}", append.FollowUp(), append.Delay());
        if (append.Kind == AppendKind.StartsEffect)
            effects.Run(new Charge(append, apply.NewGuid()));
        if (append.Kind != AppendKind.CancelsTimer || !timers.IsTimerActive($"{append.List} {append.Target}"))
            return append.Values;
        timers.Cancel($"{append.List} {append.Target}");
        return [-append.Target, .. append.Values];
    }

    // No client appends zero, so the oracle reports a summary that was read back differently.
    protected void Take(SummarizedList saved) => Lists[saved.Name] = saved.IsConsistent() ? [.. saved.Values] : [.. saved.Values, 0];

    private object Handle(Append append)
    {
        var list = Lists.GetValueOrDefault(append.List, []);
        var refusal = append.IsRefusedOn(list.Count) ? Numbers.Of(list).Refusal() : null;
        if (refusal is not null && append.Kind == AppendKind.MayRefuse)
            return Fail(refusal);
        Lists[append.List] = list;
        if (append.Notifies)
            Effects.RunInOrder(Notice.Of(append, list));
        foreach (var value in Schedule(append, Timers, Effects, Apply, refusal is not null))
        {
            list.Add(value);

            // The versions have different results, so all replicas must switch at the same entry.
            Publish(new Appended(append.List, value) { Padding = new string('x', append.Padding + Apply.Version) });
        }

        return refusal is null ? append.Reply(list) : throw new InvalidOperationException(refusal);
    }
}

[StateMachineVersion(2)]
internal sealed class SecondListMachine : ListMachine
{
    public SecondListMachine() => Upgrade<SummarizedList>(Props.Create<ListMachine>(), Take);
}
