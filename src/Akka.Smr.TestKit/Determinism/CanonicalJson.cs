using System.Text;
using System.Text.Json;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>
/// Replies and states as JSON that is equal where they are. A reply is what replicas compare, to the byte. Of a state, collections and parts
/// are put in order: they may come from sets, whose order nobody sees until a reply shows it.
/// </summary>
internal static class CanonicalJson
{
    private const byte Json = 2;

    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 2 * UserJson.MostDepth };

    /// <summary>An answer. The words of a failure don't count.</summary>
    public static string Of(InMemoryStateMachine machine, in Answer answer) =>
        answer.IsFailure ? "\"(it fails)\"" : TextOf(machine, answer.Value);

    /// <summary>The state.</summary>
    public static string Of(InMemoryStateMachine machine)
    {
        var parts = machine.Parts().Select(part => InOrder(Parse(TextOf(machine, part)))).Order(StringComparer.Ordinal).ToList();
        return parts.Count == 1 ? parts[0] : $"[{string.Join(',', parts)}]";
    }

    public static JsonElement Parse(string text)
    {
        using var document = JsonDocument.Parse(text, Deep);
        return document.RootElement.Clone();
    }

    private static string TextOf(InMemoryStateMachine machine, object? value)
    {
        var serialization = machine.System.Serialization;
        var bytes = UserPayload.Encode(serialization, value, PayloadUse.Reply, PayloadFormatVersion.Second);
        if (bytes is [Json, .. var json])
            return Encoding.UTF8.GetString(json);
        if (value is null)
            return "null";

        // It has a serializer of its own, whose bytes nobody can read, and in which a set may stand in any order.
        try
        {
            var members = Encoding.UTF8.GetString(UserJson.Of(serialization).Write(value, PayloadUse.Reply, Json).AsSpan(1));
            if (members != "{}")
                return members;
        }
        catch (Exception)
        {
            // It is no tree of public members: its bytes must do.
        }

        return JsonSerializer.Serialize($"{value} {Convert.ToHexStringLower(bytes)}");
    }

    private static string InOrder(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => $"{{{string.Join(',', value.EnumerateObject()
            .OrderBy(static member => member.Name, StringComparer.Ordinal)
            .Select(static member => $"{JsonSerializer.Serialize(member.Name)}:{InOrder(member.Value)}"))}}}",
        JsonValueKind.Array => $"[{string.Join(',', value.EnumerateArray().Select(InOrder).Order(StringComparer.Ordinal))}]",
        _ => value.GetRawText(),
    };
}
