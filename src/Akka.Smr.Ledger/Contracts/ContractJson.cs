using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Smr.Ledger.Verification.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Names;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Contracts;

/// <summary>Serializes arguments, values and replies as plain JSON, which an auditor can read without the application's types.</summary>
internal static class ContractJson
{
    private static readonly JsonSerializerOptions Stable = StableOptions();

    /// <summary>Serializes a value, and throws unless it can be read back unchanged.</summary>
    public static ByteString Write(object? value, ContractFormat format)
    {
        var type = ContractReader.StoredTypeOf(value?.GetType() ?? typeof(object));
        var (bytes, options) = format == ContractFormat.Plain
            ? (JsonSerializer.SerializeToUtf8Bytes(value, type, ContractReader.Plain), ContractReader.Plain)
            : (SortingWriter.Serialize(value, type, Stable), Stable);
        return StateComparison.Find(value, JsonSerializer.Deserialize(bytes, type, options), ComparisonRule.Request) is { } loss
            ? throw new ArgumentException(
                $"{type.Name} would lose content in System.Text.Json: {loss.Description} Use public, settable members and valid Unicode.")
            : UnsafeByteOperations.UnsafeWrap(bytes);
    }

    /// <summary>Deserializes a value of either format. Empty input is the default value.</summary>
    public static T? Read<T>(ReadOnlySpan<byte> json) => json.IsEmpty ? default : (T?)ContractReader.Read(json, typeof(T), Stable);

    /// <summary>Returns the simple names under which a transaction type is proposed in the stable format. The first is written.</summary>
    public static IEnumerable<string> StoredNamesOf(Type transaction) =>
        FormerTypeNames.Of(transaction.IsGenericType ? transaction.GetGenericTypeDefinition() : transaction)
            .Select(static name => name.FullName[(name.FullName.AsSpan().LastIndexOfAny('.', '+') + 1)..]).DefaultIfEmpty(transaction.Name);

    private static JsonSerializerOptions StableOptions()
    {
        var options = ContractReader.Stable(new EnumNameConverter(EnumNames.StoredNameOf, EnumNames.ValueOf));
        options.TypeInfoResolver = options.TypeInfoResolver!.WithAddedModifier(SortingWriter.Apply);
        return options;
    }
}
