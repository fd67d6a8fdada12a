using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Finds the references of one type that a deserialized copy lacks: its identity as a named instance, and the subscribers of its events.
/// Most programs do not depend on them, so they cause a warning instead of a <see cref="StateLoss"/>.
/// </summary>
internal sealed class LostReferences(Type type)
{
    private readonly StateMember[] _events = [.. StateMember.Of(type).Where(static member => member.IsEvent)];
    private readonly NamedInstance[] _instances = HasOwnEquality(type) ? [] : NamedInstances.Of(type);
    private readonly NamedInstance[] _doubtful = NamedInstanceContract.HasEqualityOperator(type) ? [] : NamedInstances.DoubtfulOf(type);

    public bool ArePossible => _events.Length + _instances.Length + _doubtful.Length > 0;

    /// <summary>Returns the warning about an object and its deserialized copy, or null.</summary>
    public string? Describe(object original, object readBack)
    {
        if (!ReferenceEquals(original, readBack)
            && (NamedInstances.Find(_instances, original) ?? NamedInstances.Find(_doubtful, original)) is { } named)
        {
            return DescribeCopy(named);
        }

        return Array.Find(_events, member => member.Get(readBack) is null && MayChangeState(member.Get(original))) is { } lost
            ? DescribeEvent(lost)
            : null;
    }

    /// <summary>Lists what any object of the type may lose, each with a name and the warning.</summary>
    /// <param name="keepsInstances">True if the serializer reads a named instance as itself, as JSON does.</param>
    /// <param name="keepsSubscribers">True if it stores the subscribers of events, as Hyperion does.</param>
    public IEnumerable<(string Name, string Warning)> DescribeAll(bool keepsInstances, bool keepsSubscribers) =>
    [
        .. _doubtful.Concat(keepsInstances ? [] : _instances).Take(1).Select(named => ("copies", DescribeCopy(named))),
        .. _events.Where(member => !keepsSubscribers && !StateMember.IsMarked(member.Field))
            .Select(member => (member.Name, DescribeEvent(member))),
    ];

    private static bool HasOwnEquality(Type type) => type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType != typeof(object);

    private static bool MayChangeState(object? subscribers) => subscribers is Delegate all && Array.Exists(
        all.GetInvocationList(), static one => one.Target is { } target && !TypeModel.Of(target.GetType()).CopyPlan.NeedsNoCopy);

    private string DescribeCopy(NamedInstance named) =>
        $"{KnownTypes.NameOf(type)}.{named.Names[^1]} is read back as a copy, so == is false on a node that has restarted. "
        + (_doubtful is []
            ? "Compare it by its type or its members, use a record or an enum, or under Hyperion implement ISurrogated."
            : "A method calls one of its private setters. With \"private init\" instead, JSON reads it as itself.");

    private string DescribeEvent(StateMember lost) =>
        $"The subscribers of {KnownTypes.NameOf(type)}.{lost.Name} are not stored, so a node that has restarted does not call them. "
        + "If they change the state, subscribe again in an [OnDeserialized] method, or call them directly.";
}
