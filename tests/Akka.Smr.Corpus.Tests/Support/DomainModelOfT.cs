using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Corpus.Tests.Support;

/// <summary>Hosts the functions of a row as an aggregate and as an actor.</summary>
public sealed record DomainModel<TState, TEvent>(
    string Name, Func<TState> Initial, Func<int, ActorSystem, TEvent> Step, Func<TState, TEvent, TState> Apply, Func<TState, string> Show)
    : DomainModel(Name)
    where TState : notnull
    where TEvent : notnull
{
    /// <summary>Derives a command's reply from the state, and shows it; null if the state or its text is the reply.</summary>
    public (Func<TState, object> Of, Func<object, string> Show)? Answer { get; init; }

    public override Props Aggregate => OwnAggregate ?? Props.Create<HostedAggregate>(this);

    public override Props Actor => Props.Create<HostedActor>(this);

    public override object CreateInitial() => Initial();

    public override object CreateCommand(int number, ActorSystem sender) => Step(number, sender);

    public override object ApplyTo(object state, object command) => Apply((TState)state, (TEvent)command);

    public override string TextOf(object state) => Show((TState)state);

    public override string TextOfReply(object reply) => RepliesWithText ? (string)reply : Answer?.Show(reply) ?? TextOf(reply);

    private object ReplyOf(TState state) => RepliesWithText ? Show(state) : Answer?.Of(state) ?? state;

    private sealed class HostedAggregate : Aggregate<TState>
    {
        public HostedAggregate(DomainModel<TState, TEvent> model)
            : base(model.Initial())
        {
            Command<TEvent>((_, command) => Persist(command).Reply(next => model.ReplyOf(next)));
            Event(model.Apply);
            Query<Describe>(state => model.Show(state));
        }
    }

    private sealed class HostedActor : StateMachineActor
    {
        private TState _state;

        public HostedActor(DomainModel<TState, TEvent> model)
        {
            _state = model.Initial();
            Command<TEvent>(command => model.ReplyOf(_state = model.Apply(_state, command)));
            Query<Describe>(_ => model.Show(_state));
            Snapshot(() => _state, saved => _state = saved);
        }
    }
}
