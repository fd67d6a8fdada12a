using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Serialization;
using Newtonsoft.Json;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Finds the serializers of one snapshot that may write something from outside a part. It follows their settings as they are now, because
/// an application can add a converter at any time.
/// </summary>
internal sealed class SerializerReads(Akka.Serialization.Serialization serialization)
{
    private const int MaxObjects = 100_000;

    private readonly Dictionary<Type, bool> _parts = [];
    private readonly Dictionary<Serializer, bool> _serializers = [];

    /// <summary>Inspects the serializer of a part. The result is the same throughout the snapshot.</summary>
    public bool MayBeIn(object? part)
    {
        if (part is null)
            return false;
        if (_parts.TryGetValue(part.GetType(), out var mayRead))
            return mayRead;
        var serializer = serialization.FindSerializerFor(part);
        if (!_serializers.TryGetValue(serializer, out mayRead))
            _serializers[serializer] = mayRead = IsSuspected(serializer);
        return _parts[part.GetType()] = mayRead;
    }

    /// <summary>Returns true if a serializer that <see cref="MayBeIn"/> has accepted would no longer be accepted.</summary>
    public bool HaveSettingsChanged() => _serializers.Any(static known => !known.Value && IsSuspected(known.Key));

    /// <summary>Inspects a serializer and all objects that its settings refer to.</summary>
    public static bool IsSuspected(Serializer serializer)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var open = new Stack<object?>([serializer]);
        try
        {
            while (open.TryPop(out var value))
            {
                if (value is null || SerializerMembers.HoldsNoState(value.GetType()) || !seen.Add(value))
                    continue;
                if (seen.Count > MaxObjects || ReferencesOf(value) is not { } references)
                    return true;
                foreach (var reference in references)
                    open.Push(reference);
            }

            return false;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // A setting cannot be read, such as a field of another object, or its initializer throws.
            return true;
        }
    }

    /// <summary>Returns the objects that a value may use for writing, or null if its own code may read state.</summary>
    private static IEnumerable<object?>? ReferencesOf(object value) => (value, value.GetType()) switch
    {
        (Delegate callback, _) =>
            callback.HasSingleTarget && (callback.Method.DeclaringType is not { } owner || IsLibraryCode(owner)) ? [callback.Target] : null,
        (Array items, var type) => KnownTypes.IsScalar(type.GetElementType()!) ? [] : items.Cast<object?>(),
        (NewtonSoftJsonSerializer akka, var type) =>
            KnownTypes.IsLibrary(type) ? [akka.Settings, JsonConvert.DefaultSettings?.Invoke()] : null,

        // Other serializers of Akka.NET pass the messages inside an object on to their serializers.
        (Serializer, var type) when KnownTypes.IsLibrary(type) =>
            type.Name is nameof(ByteArraySerializer) or "PrimitiveSerializers" or "ProtobufSerializer" ? [] : null,

        // Akka's resolver caches the contracts of all messages, which a snapshot does not use.
        (_, var type) when type.DeclaringType == typeof(NewtonSoftJsonSerializer) => [],
        (_, var type) when IsLibraryCode(type) => LibraryFieldsOf(value),
        (_, var type) when IsInspectable(type) => ExternalReads.SettingsReadBy(type)?
            .Select(setting => setting is FieldInfo field ? field.GetValue(value) : JsonSerializer.CreateDefault())
            .Concat(LibraryFieldsOf(value)),
        _ => null,
    };

    // A resolver or binder can inherit fields from a class that is no serializer.
    private static bool IsInspectable(Type type) =>
        StateMember.FieldsOf(type).Select(static field => field.DeclaringType!).Append(type).All(SerializerMembers.IsSerializer);

    private static bool IsLibraryCode(Type type) =>
        KnownTypes.IsLibrary(type) || SerializerMembers.IsOfLibrary(type) || SerializerMembers.IsContext(type)
        || (type.IsDefined(typeof(CompilerGeneratedAttribute)) && SerializerMembers.IsContext(type.DeclaringType));

    private static IEnumerable<object?> LibraryFieldsOf(object value) => StateMember.FieldsOf(value.GetType())
        .Where(static field => !KnownTypes.IsScalar(field.FieldType) && field.DeclaringType != typeof(Serializer)
            && IsLibraryCode(field.DeclaringType!))
        .Select(field => field.GetValue(value));
}
