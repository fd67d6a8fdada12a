using System.Text.Json;
using Akka.Smr.StateMachines.Fidelity;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Contracts;

/// <summary>Serializes arguments, values and replies as plain JSON, which an auditor can read without the application's types.</summary>
internal static class ContractJson
{
    // An older contract would otherwise drop what a newer one has stored, and endorse the result.
    private static readonly JsonSerializerOptions Options = new()
    {
        IncludeFields = true,
        UnmappedMemberHandling = System.Text.Json.Serialization.JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>Serializes a value, and throws unless it can be read back unchanged.</summary>
    public static ByteString Write(object? value)
    {
        var type = value?.GetType() ?? typeof(object);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(value, type, Options);
        return StateComparison.FirstLoss(value, JsonSerializer.Deserialize(bytes, type, Options)) is { } loss
            ? throw new ArgumentException($"{type.Name} would lose content in System.Text.Json: {loss} Use public, settable members.")
            : UnsafeByteOperations.UnsafeWrap(bytes);
    }

    public static T? Read<T>(ReadOnlySpan<byte> json) => json.IsEmpty ? default : JsonSerializer.Deserialize<T>(json, Options);
}
