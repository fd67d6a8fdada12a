using System.Reflection;
using Akka.Actor;

namespace Akka.Smr.Corpus.Tests.Rollouts;

/// <summary>
/// A row of the corpus: a model in two builds. One process cannot have two definitions of a type, so the new build's state and event have
/// other names, and are stored under those of the old build. An old type can therefore be changed by only one row.
/// </summary>
/// <param name="Old">The model before the deployment.</param>
/// <param name="New">The model after the deployment.</param>
public sealed record Change(DomainModel Old, DomainModel New)
{
    public string Name => Old.Name;

    public ChangeVerdict AsAggregate { get; init; }

    /// <summary>The verdict for an actor, which replies with its state; null if the row applies only to aggregates.</summary>
    public ChangeVerdict? AsActor { get; init; } = ChangeVerdict.Works;

    /// <summary>Whether the aggregate passes the check of stored types; null if the row does not say.</summary>
    public bool? PassesCheck { get; private init; }

    /// <summary>Replaces the aggregate of the new build; null for none.</summary>
    public Props? NewAggregate { get; init; }

    /// <summary>The old type of each changed subtype inside the state or the event.</summary>
    public Dictionary<Type, Type> Subtypes { get; private init; } = [];

    /// <summary>The old type that each changed type stands for.</summary>
    public IEnumerable<KeyValuePair<Type, Type>> Originals => New.GetType().GenericTypeArguments
        .Zip(Old.GetType().GenericTypeArguments, KeyValuePair.Create).Where(static pair => pair.Key != pair.Value).Concat(Subtypes);

    /// <summary>Returns the values of all static properties of this type in a namespace.</summary>
    public static IReadOnlyList<Change> AllIn(string space) =>
    [
        .. typeof(Change).Assembly.GetTypes().Where(type => type.Namespace == space)
            .SelectMany(static type => type.GetProperties(BindingFlags.Public | BindingFlags.Static))
            .Where(static property => property.PropertyType == typeof(Change))
            .Select(static property => (Change)property.GetValue(null)!)
            .OrderBy(static row => row.Name, StringComparer.Ordinal),
    ];

    /// <summary>Returns this row with one more of the <see cref="Subtypes"/>.</summary>
    public Change Replacing<TOld, TNew>() => this with { Subtypes = new(Subtypes) { [typeof(TNew)] = typeof(TOld) } };

    /// <summary>Returns this row with its verdicts.</summary>
    public Change Expecting(ChangeVerdict aggregate, ChangeVerdict? actor) => this with { AsAggregate = aggregate, AsActor = actor };

    /// <summary>Returns this row with the result of the check of stored types.</summary>
    public Change Checked(bool passes) => this with { PassesCheck = passes };

    /// <summary>Returns this row with replies that are texts, so that they do not change with the state's type.</summary>
    public Change ReplyingWithText() =>
        this with { Old = Old with { RepliesWithText = true }, New = New with { RepliesWithText = true } };
}
