using System.Text;
using System.Text.Json;
using Akka.Smr.Fidelity;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>
/// Renders replies and states as JSON that is equal exactly when they are. In a reply, hashed collections are sorted, as on a replica.
/// In a state, all collections and parts are, because they may come from sets whose order is not observable until a reply exposes it.
/// </summary>
internal static class CanonicalJson
{
    private const byte Json = 2;

    private static readonly JsonDocumentOptions DeepNesting = new() { MaxDepth = 2 * UserJson.MaxNestingDepth };

    /// <summary>Renders a reply. The text of a failure is ignored.</summary>
    public static string Of(InMemoryStateMachine machine, in Answer answer) =>
        answer.IsFailure
            ? "\"(it fails)\""
            : TextOf(machine, answer.Value is { } reply ? SortedCopy.Of(machine.System.Serialization, reply) : null);

    /// <summary>Renders the state.</summary>
    public static string Of(InMemoryStateMachine machine)
    {
        var parts = machine.Parts().Select(part => Sorted(Parse(TextOf(machine, part)))).Order(StringComparer.Ordinal).ToList();
        return parts.Count == 1 ? parts[0] : $"[{string.Join(',', parts)}]";
    }

    public static JsonElement Parse(string text)
    {
        using var document = JsonDocument.Parse(text, DeepNesting);
        return document.RootElement.Clone();
    }

    private static string TextOf(InMemoryStateMachine machine, object? value)
    {
        using var rules = PayloadSession.Enter(RulesFor.Saving(omitsComparers: true));
        var serialization = machine.System.Serialization;
        var bytes = UserPayload.Encode(serialization, value, PayloadUse.Reply, PayloadFormatVersion.Fourth);
        if (bytes is [Json, UserJson.CompleteMark, .. var json])
            return WithoutMark(json);
        if (value is null)
            return "null";

        // The value has a custom serializer, whose bytes are unreadable and may contain a set in any order.
        try
        {
            var members = WithoutMark(UserJson.Of(serialization).Write(value, PayloadUse.Reply, Json).AsSpan(2));
            if (members != "{}")
                return members;
        }
        catch (Exception)
        {
            // The value is not a tree of public members, so fall back to its bytes.
        }

        return JsonSerializer.Serialize($"{value} {Convert.ToHexStringLower(bytes)}", ReflectedJson.Options);
    }

    private static string WithoutMark(ReadOnlySpan<byte> json) =>
        Encoding.UTF8.GetString(UnpairedSurrogates.Replace(json)).Replace(ExtendedContent.StandInMark, "", StringComparison.Ordinal)
            .Replace(ExtendedContent.Mark, "", StringComparison.Ordinal);

    private static string Sorted(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => $"{{{string.Join(',', value.EnumerateObject()
            .OrderBy(static member => member.Name, StringComparer.Ordinal)
            .Select(static member => $"{JsonSerializer.Serialize(member.Name, ReflectedJson.Options)}:{Sorted(member.Value)}"))}}}",
        JsonValueKind.Array => $"[{string.Join(',', value.EnumerateArray().Select(Sorted).Order(StringComparer.Ordinal))}]",
        _ => value.GetRawText(),
    };
}
