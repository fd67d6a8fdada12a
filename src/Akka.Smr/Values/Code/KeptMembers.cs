using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.Serialization;
using Akka.Serialization;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Code;

/// <summary>
/// Finds the members of a command that an actor keeps in its state. An actor runs a command only after it is logged, so the leader cannot
/// see what it does with a value. It takes a member for kept if the snapshot's types have one of the same name. It is not thread-safe.
/// </summary>
/// <param name="snapshot">The type of the snapshot's parts; null if there is no snapshot.</param>
/// <param name="serialization">The actor system's serialization.</param>
internal sealed class KeptMembers(Type? snapshot, Akka.Serialization.Serialization serialization)
{
    private const string InCommand = "c";
    private const string InState = "s";

    private static StringComparer Names => StringComparer.OrdinalIgnoreCase;

    private HashedTypes Types => field ??= new(UserJson.Of(serialization).MemberModel);

    /// <summary>On the leader: lists the members of a command's types and of the snapshot's whose stored names both have.</summary>
    public IReadOnlyList<string> Of(Type command)
    {
        if (!IsJson(command) || !IsJson(snapshot))
            return [];
        var shared = NamesIn(command).Intersect(NamesIn(snapshot), Names).ToHashSet(Names);
        return [.. Entries(InCommand, command).Concat(Entries(InState, snapshot)).Distinct().Order(StringComparer.Ordinal)];

        IEnumerable<string> Entries(string side, Type root) =>
            from type in TypesIn(root) from name in type.StoredNames() where shared.Contains(name) select $"{side} {IdOf(type)} {name}";
    }

    /// <summary>On another member: returns the names of the leader's members that both the command and the snapshot lack.</summary>
    public IReadOnlyList<string> MissingOf(IReadOnlyList<string> kept, Type command)
    {
        if (kept.Count == 0 || !IsJson(command) || !IsJson(snapshot))
            return [];
        return [.. MissingIn(InCommand, command).Intersect(MissingIn(InState, snapshot), Names)];

        // A binder may have renamed the owner, so an unknown one can be any type.
        IEnumerable<string> MissingIn(string side, Type root)
        {
            var types = TypesIn(root).ToLookup(IdOf);
            return from entry in kept.Select(static entry => entry.Split(' ', 3))
                   where entry is [_, _, _] && entry[0] == side
                   let owners = types.Contains(entry[1]) ? types[entry[1]] : types.SelectMany(static same => same)
                   where !owners.Any(owner => owner.DeclaredNames().Contains(entry[2], Names))
                   select entry[2];
        }
    }

    private static string IdOf(HashedType type) => HashedType.StoredNameOf(type.Model.Type).ToString("x8", CultureInfo.InvariantCulture);

    private IEnumerable<string> NamesIn(Type root) => TypesIn(root).SelectMany(static type => type.StoredNames());

    private IEnumerable<HashedType> TypesIn(Type root) =>
        TypeModel.Of(root).FingerprintPlan.Reachable.Types.Where(static model => model.FingerprintPlan.HasShape).Select(Types.Of);

    private bool IsJson([NotNullWhen(true)] Type? type)
    {
        try
        {
            return type is not null && DeclaredSerializers.Of(serialization, type) is NewtonSoftJsonSerializer;
        }
        catch (SerializationException)
        {
            // Only its subtypes have serializers.
            return false;
        }
    }
}
