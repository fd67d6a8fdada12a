using System.Reflection;
using Akka.Actor;

namespace Akka.Smr.Corpus.Tests.Support;

/// <summary>A row of the corpus: a domain model as plain functions. Its commands are also the events of its aggregate.</summary>
public abstract record DomainModel(string Name)
{
    /// <summary>The verdict that the row must get, both as an aggregate and as an actor.</summary>
    public Verdict Expected { get; init; }

    /// <summary>True to answer a command with the state's text, and not with the state.</summary>
    public bool RepliesWithText { get; init; }

    /// <summary>Replaces the aggregate that hosts the functions. The row is then not hosted as an actor.</summary>
    public Props? OwnAggregate { get; init; }

    public abstract Props Aggregate { get; }

    public abstract Props Actor { get; }

    /// <summary>Creates a row. Its commands are numbered from 1.</summary>
    public static DomainModel Of<TState, TEvent>(
        string name, Func<TState> initial, Func<int, TEvent> step, Func<TState, TEvent, TState> apply, Func<TState, string> show)
        where TState : notnull
        where TEvent : notnull => Of(name, initial, (number, _) => step(number), apply, show);

    /// <summary>Creates a row whose commands need the sender's actor system.</summary>
    public static DomainModel Of<TState, TEvent>(
        string name, Func<TState> initial, Func<int, ActorSystem, TEvent> step, Func<TState, TEvent, TState> apply,
        Func<TState, string> show)
        where TState : notnull
        where TEvent : notnull => new DomainModel<TState, TEvent>(name, initial, step, apply, show);

    /// <summary>Creates a row whose state is the list of the values that its commands have carried.</summary>
    public static DomainModel OfValues<T>(string name, Func<int, T> value, Func<T, string> show) => Of(
        name, static () => new Values<T>([]), step => new Added<T>(value(step)),
        static (state, added) => new Values<T>(state.Items.Add(added.Value)), state => Join(state.Items.Select(show)));

    /// <summary>Creates a row whose commands are answered with a value that is not part of the state.</summary>
    public static DomainModel OfReplies<T>(string name, Func<int, T> reply, Func<T, string> show)
        where T : notnull => new DomainModel<Added<int>, Added<int>>(
        name, static () => new(0), static (step, _) => new(step), static (_, added) => added, state => show(reply(state.Value)))
        {
            Answer = (state => reply(state.Value), answer => show((T)answer)),
        };

    public static string Join<T>(IEnumerable<T> items) => string.Join(",", items);

    /// <summary>Returns the values of all static properties of this type in a namespace.</summary>
    public static IReadOnlyList<DomainModel> AllIn(string space) =>
    [
        .. typeof(DomainModel).Assembly.GetTypes().Where(type => type.Namespace == space)
            .SelectMany(static type => type.GetProperties(BindingFlags.Public | BindingFlags.Static))
            .Where(static property => property.PropertyType == typeof(DomainModel))
            .Select(static property => (DomainModel)property.GetValue(null)!)
            .OrderBy(static model => model.Name, StringComparer.Ordinal),
    ];

    public abstract object CreateInitial();

    public abstract object CreateCommand(int number, ActorSystem sender);

    public abstract object ApplyTo(object state, object command);

    public abstract string TextOf(object state);

    public abstract string TextOfReply(object reply);
}
