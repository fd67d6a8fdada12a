using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Shards.Rebuilds;

/// <summary>Reads and replaces the members at the top level of a state. Names ignore case, and a property stands for its field.</summary>
internal static class StateMembers
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns the names in a serialized state; null unless it is an object in JSON.</summary>
    public static HashSet<string>? StoredIn(ReadOnlySpan<byte> payload)
    {
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var reader = new Utf8JsonReader(UserPayload.JsonOf(payload));
        try
        {
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
                return null;
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                names.Add(reader.GetString()!.TrimStart('_'));
                reader.Skip();
            }

            return names;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns the names of the members that are null.</summary>
    public static List<string> NullIn(object? state) => [.. FieldsOf(state).Where(member => member.GetValue(state) is null).Select(NameOf)];

    /// <summary>Returns a shallow copy in which some members are null.</summary>
    public static object? WithNull(object? state, IReadOnlyList<string> names) => With(
        state, FieldsOf(state).Where(member => names.Contains(NameOf(member))).Select(static member => (member, (object?)null)));

    /// <summary>Returns a shallow copy with some members of another state, which must have the same names and types there.</summary>
    /// <param name="state">The state.</param>
    /// <param name="source">The other state.</param>
    /// <param name="takes">Selects a member by its name, and by its value in the first state.</param>
    public static object? WithMembersOf(object? state, object? source, Func<string, object?, bool> takes) => With(
        state,
        from member in FieldsOf(state)
        join other in FieldsOf(source) on (member.Name, member.FieldType) equals (other.Name, other.FieldType)
        where takes(NameOf(member), member.GetValue(state))
        select (member, other.GetValue(source)));

    private static object? With(object? state, IEnumerable<(FieldInfo Member, object? Value)> changes)
    {
        object? copy = null;
        foreach (var (member, value) in changes)
            member.SetValue(copy ??= Clone(state!), value);
        return copy ?? state;
    }

    /// <summary>The fields of a collection or a text are not the user's members.</summary>
    private static IEnumerable<FieldInfo> FieldsOf(object? state)
    {
        for (var type = state is IEnumerable ? null : state?.GetType(); type is not null; type = type.BaseType)
        {
            foreach (var member in type.GetFields(OwnFields))
                yield return member;
        }
    }

    private static string NameOf(FieldInfo member) =>
        member.Name is ['<', ..] name ? name[1..name.IndexOf('>', StringComparison.Ordinal)] : member.Name.TrimStart('_');

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    private static extern object Clone(object state);
}
