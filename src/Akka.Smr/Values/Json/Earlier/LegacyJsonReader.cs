using System.Collections;
using System.Text;
using Akka.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Names;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Earlier;

/// <summary>
/// Fallback reader for values that Akka.NET's JSON serializer writes but cannot read back: results of collection expressions and LINQ,
/// immutable dictionaries, and values that have no JSON type of their own. Only snapshots of earlier versions contain such values.
/// </summary>
internal static class LegacyJsonReader
{
    private const string IdProperty = "$id";
    private const string TypeName = "$type";

    /// <summary>
    /// Reads a snapshot part as the expected type. Returns false if another serializer wrote it or if this reader fails too. Throws
    /// <see cref="UnknownMemberException"/> if the part is readable only with a loss.
    /// </summary>
    public static bool TryRead(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, Type type, out object? part)
    {
        part = null;

        // Version 1, serializer 1, no manifest.
        if (payload.Span is not [1, 1, 0, 0, 0, 0, 0, .. var json])
            return false;
        try
        {
            // Use a separate serializer instance, because its settings are modified.
            var settings = new NewtonSoftJsonSerializer(serialization.System).Settings;
            settings.SerializationBinder = new FormerNameBinder(new Binder());
            settings.ContractResolver = new LegacyContracts(settings);
            settings.DateParseHandling = DateParseHandling.None;
            var root = JsonConvert.DeserializeObject<JToken>(
                Encoding.UTF8.GetString(json), new JsonSerializerSettings { DateParseHandling = DateParseHandling.None });
            if (root is JContainer container)
                RemoveIds(container);
            part = UserJson.Of(serialization).UnknownMembers.Read(
                json, JsonSerializer.Create(settings), (serializer, _) => root?.ToObject(type, serializer));
            return type.IsInstanceOfType(part);
        }
        catch (Exception other) when (other is not (OutOfMemoryException or InsufficientExecutionStackException or UnknownMemberException))
        {
            // The caller reports the error of the regular serializer.
            return false;
        }
    }

    /// <summary>
    /// Removes the <c>$id</c> from immutable collections. Objects carry ids so that other objects can refer to them, but the deserializer
    /// rejects an id on a dictionary that only a constructor can fill.
    /// </summary>
    private static void RemoveIds(JContainer root)
    {
        foreach (var numbered in root.DescendantsAndSelf().OfType<JObject>().Where(IsImmutable).ToArray())
            numbered.Remove(IdProperty);
    }

    private static bool IsImmutable(JObject one) =>
        one[IdProperty] is not null
            && one[TypeName]?.Value<string>()?.StartsWith("System.Collections.Immutable.", StringComparison.Ordinal) == true;

    /// <summary>Binds types that the compiler or LINQ generated, and that cannot be constructed, to lists.</summary>
    private sealed class Binder : DefaultSerializationBinder
    {
        public override Type BindToType(string? assemblyName, string typeName)
        {
            var named = base.BindToType(assemblyName, typeName);
            if (named.IsVisible || named.IsArray || !typeof(IEnumerable).IsAssignableFrom(named)
                || named.GetConstructor(Type.EmptyTypes) is not null)
                return named;
            var items = named.GetInterfaces().FirstOrDefault(
                one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IEnumerable<>));
            return items is null ? named : typeof(List<>).MakeGenericType(items.GetGenericArguments());
        }
    }
}
