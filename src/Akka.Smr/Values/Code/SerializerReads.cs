using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Serialization;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using TextJsonOptions = System.Text.Json.JsonSerializerOptions;

namespace Akka.Smr.Values.Code;

/// <summary>
/// Finds the serializers of one snapshot that may write something from outside a part. It follows their settings as they are now, because
/// an application can add a converter at any time.
/// </summary>
/// <param name="serialization">The actor system's serialization.</param>
/// <param name="changed">The serializers whose settings have changed during a snapshot. Later snapshots suspect them.</param>
internal sealed class SerializerReads(Akka.Serialization.Serialization serialization, ConcurrentDictionary<Serializer, bool> changed)
{
    private const int MaxObjects = 100_000;
    private const int MaxKeyBytes = 256;

    private readonly Dictionary<Type, bool> _parts = [];
    private readonly Dictionary<Serializer, bool> _serializers = [];

    // The arrays that serializers read, such as encryption keys, with their first content.
    private readonly Dictionary<byte[], byte[]> _keys = [];

    /// <summary>Inspects the serializer of a part. The result is the same throughout the snapshot.</summary>
    /// <param name="part">The part.</param>
    /// <param name="haveCommandsRun">True if it is too late to learn what a key held at the snapshot's entry.</param>
    public bool MayBeIn(object? part, bool haveCommandsRun = false)
    {
        if (part is null)
            return false;
        if (_parts.TryGetValue(part.GetType(), out var mayRead))
            return mayRead;
        var serializer = PayloadSerializers.For(serialization, part);
        var knownKeys = _keys.Count;
        if (!_serializers.TryGetValue(serializer, out mayRead))
            _serializers[serializer] = mayRead =
                changed.ContainsKey(serializer) || IsSuspected(serializer) || (haveCommandsRun && _keys.Count > knownKeys);
        return _parts[part.GetType()] = mayRead;
    }

    /// <summary>Returns true if a key has changed. With <paramref name="inspectsAll"/>, accepted serializers are inspected again.</summary>
    public bool HaveSettingsChanged(bool inspectsAll)
    {
        var accepted = _serializers.Where(static known => !known.Value).Select(static known => known.Key).ToList();
        if (accepted.Count == 0
            || (_keys.All(static key => key.Key.SequenceEqual(key.Value)) && !(inspectsAll && accepted.Exists(IsSuspected))))
            return false;
        accepted.ForEach(serializer => changed[serializer] = true);
        return true;
    }

    /// <summary>Inspects a serializer and all objects that its settings refer to.</summary>
    public bool IsSuspected(Serializer serializer)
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
    private IEnumerable<object?>? ReferencesOf(object value) => (value, value.GetType()) switch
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

        // Unrelated code shares these caches. The first follows from the options, and the skipped contracts are inspected with the parts.
        (TextJsonOptions options, _) =>
            [.. options.Converters, options.TypeInfoResolver, options.PropertyNamingPolicy, options.DictionaryKeyPolicy,
                options.ReferenceHandler, options.Encoder],
        (JsonContract contract, _) when ExternalReads.MayBeIn(contract.UnderlyingType) => [],
        (_, var type) when IsLibraryCode(type) => FieldsOf(value, IsLibraryCode),
        (_, var type) when IsInspectable(type) => SettingsOf(value)?.Concat(FieldsOf(value, IsLibraryCode)),

        // Libraries keep the default value of a struct.
        (ValueType, var type) when !ExternalReads.MayBeIn(type) => FieldsOf(value, static _ => true),
        _ => null,
    };

    private List<object?>? SettingsOf(object serializer)
    {
        var settings = ExternalReads.SettingsReadBy(serializer.GetType())?
            .Select(setting => setting is FieldInfo field ? field.GetValue(serializer) : SerializerMembers.GlobalSettingsOf(setting))
            .ToList();
        foreach (var key in settings?.OfType<byte[]>() ?? [])
        {
            if (key.Length > MaxKeyBytes)
                return null;
            _keys.TryAdd(key, [.. key]);
        }

        return settings;
    }

    // A resolver or binder can inherit fields from a class that is no serializer.
    private static bool IsInspectable(Type type) =>
        StateMember.FieldsOf(type).Select(static field => field.DeclaringType!).Append(type).All(SerializerMembers.IsSerializer);

    private static bool IsLibraryCode(Type type) =>
        KnownTypes.IsLibrary(type) || SerializerMembers.IsOfLibrary(type) || SerializerMembers.IsContext(type)
        || (type.IsDefined(typeof(CompilerGeneratedAttribute)) && SerializerMembers.IsContext(type.DeclaringType));

    private static IEnumerable<object?> FieldsOf(object value, Predicate<Type> includes) => StateMember.FieldsOf(value.GetType())
        .Where(field => !KnownTypes.IsScalar(field.FieldType) && field.DeclaringType != typeof(Serializer)
            && includes(field.DeclaringType!))
        .Select(field => field.GetValue(value));
}
