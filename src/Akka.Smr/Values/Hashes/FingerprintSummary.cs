using System.Collections.Concurrent;
using System.Reflection;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// A coarse hash of a state that stays the same when a member is added, renamed or reordered. It replaces the <see cref="Fingerprint"/>
/// between replicas whose state types differ. It is stored in the log: the algorithm, which docs/internals/formats.md describes, must never
/// change.
/// </summary>
internal static class FingerprintSummary
{
    private const int MaxDepth = 3;

    // For each type, the hashes that its members have when stored data lacks them; null if the type declares a dropped member.
    private static readonly ConcurrentDictionary<TypeModel, ulong[]?> Blanks = new();
    private static readonly ConcurrentDictionary<TypeModel, ulong[]?> Defaults = new();

    /// <summary>Returns the summary; zero if other versions of the type may have values that this one drops.</summary>
    /// <param name="state">The state.</param>
    /// <param name="omitsDefaults">True to also leave out the members that have the default which their parameter declares.</param>
    public static uint Of(object? state, bool omitsDefaults = false)
    {
        try
        {
            return Hash(state, depth: 0, omitsDefaults) is { } hash ? (uint)(Fingerprint.Mix(hash) >> 32) | 1 : 0;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return 0;
        }
    }

    private static ulong? Hash(object? value, int depth, bool omitsDefaults)
    {
        if (value is null or Enum || TypeModel.Of(value.GetType()) is not { Kind: not (TypeKind.Handle or TypeKind.Service) } model)
            return 0;
        if (model.Kind == TypeKind.Scalar)
            return Fingerprint.OfValue(value);
        if (model.Kind == TypeKind.Collection)
            return depth == 0 ? null : (ulong)(model.Collection.Count(value) ?? 0);
        if (depth == MaxDepth)
            return 0;
        if (Blanks.GetOrAdd(model, BlanksOf, false) is not { } blanks)
            return null;

        var defaults = omitsDefaults ? Defaults.GetOrAdd(model, BlanksOf, true)! : blanks;
        var (members, sum) = (model.FingerprintPlan.Members, 0UL);
        for (var i = 0; i < members.Length; i++)
        {
            if (HashMember(members[i], value, depth, omitsDefaults) is not { } hash)
                return null;
            if (hash != blanks[i] && hash != defaults[i])
                sum += Fingerprint.Mix(hash + 1);
        }

        return sum;
    }

    // Whether the collection behind a mere sequence has a count depends on how it was produced.
    private static ulong? HashMember(StateMember member, object owner, int depth, bool omitsDefaults) => member.Get(owner) is { } value
        && (member.Model is { Kind: TypeKind.Collection, Collection.HasCount: true } || member.Model.For(value).Kind != TypeKind.Collection)
            ? Hash(value, depth + 1, omitsDefaults)
            : 0;

    private static ulong[]? BlanksOf(TypeModel model, bool hasDefaults)
    {
        if (model.Type.IsDefined(typeof(DroppedMemberAttribute), inherit: true))
            return null;
        var members = model.FingerprintPlan.Members;
        var blank = members.Length == 0 ? null : CreateBlank(model.Type, hasDefaults);
        return [.. members.Select(member => blank is null ? 0 : HashMember(member, blank, MaxDepth - 1, hasDefaults) ?? 0)];
    }

    /// <summary>Creates an instance as a deserializer does for data without members; null if that is not possible.</summary>
    private static object? CreateBlank(Type type, bool hasDefaults)
    {
        try
        {
            return type.GetConstructors().MinBy(static one => one.GetParameters().Length) is { } simplest
                ? simplest.Invoke(Array.ConvertAll(simplest.GetParameters(), one => hasDefaults ? DeclaredDefaults.Of(one) : null))
                : null;
        }
        catch (TargetInvocationException)
        {
            return null;
        }
    }
}
