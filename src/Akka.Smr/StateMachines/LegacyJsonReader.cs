using System.Collections;
using System.Text;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Reads what Akka's own JSON has written and does not read again: what collection expressions and LINQ have made, dictionaries that
/// can't change, and values without a type of their own in JSON. Snapshots of earlier versions hold such states, and nothing else does.
/// </summary>
internal static class LegacyJsonReader
{
    private const string Number = "$id";
    private const string TypeName = "$type";

    /// <summary>Reads a part of a state as the type that it should have. False if it was written by another serializer, or can't be read so either.</summary>
    public static bool TryRead(Akka.Serialization.Serialization serialization, ReadOnlyMemory<byte> payload, Type type, out object? part)
    {
        part = null;

        // Version 1, serializer 1, no manifest.
        if (payload.Span is not [1, 1, 0, 0, 0, 0, 0, .. var json])
            return false;
        try
        {
            // One of its own: the settings are changed.
            var settings = new NewtonSoftJsonSerializer(serialization.System).Settings;
            settings.SerializationBinder = new Binder();
            settings.DateParseHandling = DateParseHandling.None;
            var root = JsonConvert.DeserializeObject<JToken>(Encoding.UTF8.GetString(json), new JsonSerializerSettings { DateParseHandling = DateParseHandling.None });
            if (root is JContainer container)
                Unnumber(container);
            part = root?.ToObject(type, JsonSerializer.Create(settings));
            return type.IsInstanceOfType(part);
        }
        catch (Exception other) when (other is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            // What the first reader said stands.
            return false;
        }
    }

    /// <summary>Objects are numbered, so that others can refer to them; but of a dictionary that only a constructor fills, a numbered one is refused.</summary>
    private static void Unnumber(JContainer root)
    {
        foreach (var numbered in root.DescendantsAndSelf().OfType<JObject>().Where(IsImmutable).ToArray())
            numbered.Remove(Number);
    }

    private static bool IsImmutable(JObject one) =>
        one[Number] is not null && one[TypeName]?.Value<string>()?.StartsWith("System.Collections.Immutable.", StringComparison.Ordinal) == true;

    /// <summary>Types that nobody can make, since a compiler or LINQ has made them up, are read as lists.</summary>
    private sealed class Binder : DefaultSerializationBinder
    {
        public override Type BindToType(string? assemblyName, string typeName)
        {
            var named = base.BindToType(assemblyName, typeName);
            if (named.IsVisible || named.IsArray || !typeof(IEnumerable).IsAssignableFrom(named) || named.GetConstructor(Type.EmptyTypes) is not null)
                return named;
            var items = named.GetInterfaces().FirstOrDefault(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IEnumerable<>));
            return items is null ? named : typeof(List<>).MakeGenericType(items.GetGenericArguments());
        }
    }
}
