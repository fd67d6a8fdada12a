using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Smr.Ledger.Verification.Json;

/// <summary>
/// Prepares stored JSON for its reader, because System.Text.Json knows only one name for a member. It replaces each of the
/// <see cref="MemberNames"/> with that name, and removes dropped members. Unknown members stay, and the reader refuses them.
/// </summary>
internal static class MemberRenamer
{
    public static ReadOnlySpan<byte> Rewrite(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        if (!json.Contains((byte)'{'))
            return json;
        var reader = new Utf8JsonReader(json);
        using var document = JsonDocument.ParseValue(ref reader);
        var output = new ArrayBufferWriter<byte>(json.Length);
        using (var writer = new Utf8JsonWriter(output))
            Copy(document.RootElement, contract.Type, contract.Options, writer);
        return output.WrittenSpan;
    }

    /// <summary>Copies a value. Without a type, as for the output of a user's converter, it stays as it is.</summary>
    private static void Copy(JsonElement value, Type? type, JsonSerializerOptions options, Utf8JsonWriter writer)
    {
        var contract = type is null ? null : ContractOf(value, options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type));
        switch (contract?.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Object, JsonValueKind.Object):
                CopyMembers(value, contract!, writer);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                writer.WriteStartObject();
                foreach (var entry in value.EnumerateObject())
                {
                    writer.WritePropertyName(entry.Name);
                    Copy(entry.Value, contract!.ElementType, options, writer);
                }

                writer.WriteEndObject();
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                writer.WriteStartArray();
                foreach (var item in value.EnumerateArray())
                    Copy(item, contract!.ElementType, options, writer);
                writer.WriteEndArray();
                break;
            default:
                writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
                break;
        }
    }

    private static void CopyMembers(JsonElement value, JsonTypeInfo contract, Utf8JsonWriter writer)
    {
        var names = MemberNames.Of(contract);
        var isPlain = value.EnumerateObject().Any(stored => names.IsPlain(stored.Name));
        writer.WriteStartObject();
        foreach (var stored in value.EnumerateObject())
        {
            if (names.IsDropped(stored.Name, isPlain))
                continue;
            var member = names.Find(stored.Name, isPlain);
            writer.WritePropertyName(member?.Name ?? stored.Name);
            Copy(stored.Value, member is { CustomConverter: null, Get: not null } ? member.PropertyType : null, contract.Options, writer);
        }

        writer.WriteEndObject();
    }

    /// <summary>Returns the contract of the derived type that a value names, or the declared one.</summary>
    private static JsonTypeInfo ContractOf(JsonElement value, JsonTypeInfo declared)
    {
        if (declared.PolymorphismOptions is not { } polymorphism || value.ValueKind != JsonValueKind.Object
            || !value.TryGetProperty(polymorphism.TypeDiscriminatorPropertyName, out var stored))
            return declared;
        object discriminator = stored.ValueKind == JsonValueKind.Number && stored.TryGetInt32(out var number) ? number : stored.ToString();
        return polymorphism.DerivedTypes.Where(derived => discriminator.Equals(derived.TypeDiscriminator))
            .Select(derived => declared.Options.GetTypeInfo(derived.DerivedType)).FirstOrDefault(declared);
    }
}
