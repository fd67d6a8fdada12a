using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>The code of one node's release.</summary>
/// <param name="Number">The release. Release 2 has a new version and a new type of event.</param>
/// <param name="Clients">Provides the delays of asynchronous handlers.</param>
/// <param name="Entropy">Stands for <see cref="Guid.NewGuid"/>: each run of a handler draws other values.</param>
internal sealed record AggregateRelease(int Number, ClientPool Clients, SeededRandom Entropy)
{
    /// <summary>Null if no handler of a timer or an effect's result throws.</summary>
    public FailingFollowUps? Failures { get; init; }

    public Props Props => Number < 2 ? Props.Create<FirstListAggregate>(this) : Props.Create<SecondListAggregate>(this);
}

/// <summary>Appends in an asynchronous handler.</summary>
internal sealed record AppendSlowly(Append Append, int Milliseconds);

/// <summary>An event that only the second version persists.</summary>
internal sealed record AppendedAgain(string List, int Value) : Appended(List, Value);

/// <summary>A state that event handlers change in place.</summary>
internal class ListState
{
    public List<int> Values { get; set; } = [];
}

internal sealed class CountedListState : ListState
{
    public int Events { get; set; }
}

internal sealed class FirstListAggregate(AggregateRelease release) : ListAggregate<ListState>(release);

[StateMachineVersion(2)]
internal sealed class SecondListAggregate : ListAggregate<CountedListState>
{
    public SecondListAggregate(AggregateRelease release)
        : base(release) =>
        Upgrade<ListState>((release with { Number = 1 }).Props, static old => new CountedListState { Values = [.. old.Values] });
}

/// <summary>An aggregate that is one list. Each event, reply and refusal shows the state that its handler saw.</summary>
internal abstract class ListAggregate<TState> : Aggregate<TState>
    where TState : ListState, new()
{
    private readonly AggregateRelease _release;

    protected ListAggregate(AggregateRelease release)
        : base(new TState())
    {
        _release = release;
        Command<Append>(Decide);
        Command<EffectGivenUp>((state, givenUp) => Decide(state, ((Charge)givenUp.Message).Cause.FollowUp()));
        CommandAsync<AppendSlowly>(async (state, slow) =>
        {
            await release.Clients.Delay(TimeSpan.FromMilliseconds(slow.Milliseconds)).ConfigureAwait(false);
            return Decide(state, slow.Append);
        });
        Event<Appended>(Record);
        Query<ReadList>(static state => Numbers.Of(state.Values));
    }

    private static TState Record(TState state, Appended appended)
    {
        // No client appends zero, so the oracle reports an event that was decided on another state.
        if (appended.After != state.Values.LastOrDefault())
            state.Values.Add(0);
        state.Values.Add(appended.Value);
        if (state is CountedListState counted)
            counted.Events++;
        return state;
    }

    private Decision<TState> Decide(TState state, Append append)
    {
        _release.Failures?.MayThrow(append);
        var (values, isRefused) = (append.Values, append.IsRefusedOn(state.Values.Count));
        if (append.Notifies)
            Effects.RunInOrder(Notice.Of(append, state.Values));
        if (append.Kind == AppendKind.StartsTimer || isRefused)
            Timers.StartSingleTimer($"{values[0]}", append.FollowUp(), append.Delay());
        if (isRefused)
        {
            var refusal = Numbers.Of(state.Values).Refusal();
            return append.Kind != AppendKind.MayRefuse ? throw new InvalidOperationException(refusal)
                : this.Current().Metadata.ContainsKey(CallWorkload.User) ? this.Refuse(Numbers.Of(state.Values), refusal)
                : Refuse(refusal);
        }

        var id = new Guid(_release.Entropy.Next(int.MaxValue), 0, 0, new byte[8]);
        if (append.Kind == AppendKind.StartsEffect)
            Effects.Run(new Charge(append, id));
        if (append.Kind == AppendKind.CancelsTimer && Timers.IsTimerActive($"{append.Target}"))
        {
            Timers.Cancel($"{append.Target}");
            values = [-append.Target, .. values];
        }

        var padding = $"{id}".PadRight(append.Padding + 40 + _release.Number);
        var events = values.Zip(values.Prepend(state.Values.LastOrDefault()), (value, after) =>
            state is CountedListState && value % 3 == 0
                ? new AppendedAgain(append.List, value) { After = after, Padding = padding }
                : new Appended(append.List, value) { After = after, Padding = padding });
        var decision = Persist(events.ToList<object>()).Reply(after => append.Reply(after.Values));
        return append.Kind == AppendKind.Ends ? decision.End() : decision;
    }
}
