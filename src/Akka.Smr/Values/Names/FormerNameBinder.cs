using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Names;

/// <summary>Applies <see cref="FormerTypeNames"/> around a user's binder, which sees the current names of those types.</summary>
internal sealed class FormerNameBinder(ISerializationBinder? binder) : ISerializationBinder
{
    // Hostile messages can construct any number of types, so the caches are bounded.
    private const int MaxCachedNames = 4096;

    private readonly ISerializationBinder _binder = binder ?? new DefaultSerializationBinder();
    private readonly ConcurrentDictionary<Type, (string? TypeName, string? Assembly)> _written = new();
    private readonly ConcurrentDictionary<(string TypeName, string? Assembly), (string TypeName, string? Assembly)> _read = new();

    public void BindToName(Type serializedType, out string? assemblyName, out string? typeName)
    {
        if (!_written.TryGetValue(serializedType, out var name))
        {
            _binder.BindToName(serializedType, out name.Assembly, out name.TypeName);
            if (name.TypeName is not null)
                name = FormerTypeNames.ToStored(serializedType, name.TypeName, name.Assembly);
            if (_written.Count < MaxCachedNames)
                _written.TryAdd(serializedType, name);
        }

        (typeName, assemblyName) = name;
    }

    public Type BindToType(string? assemblyName, string typeName)
    {
        if (_read.TryGetValue((typeName, assemblyName), out var name))
            return _binder.BindToType(name.Assembly, name.TypeName);

        name = FormerTypeNames.ToCurrent(typeName, assemblyName);
        var type = TryBind(name);
        if (type is null)
        {
            // The type that declares the name may be in an assembly that is not loaded yet.
            FormerTypeIndex.LoadApplication();
            name = FormerTypeNames.ToCurrent(typeName, assemblyName);
            type = _binder.BindToType(name.Assembly, name.TypeName);
        }

        if (type is not null && _read.Count < MaxCachedNames)
            _read.TryAdd((typeName, assemblyName), name);
        return type!;
    }

    private Type? TryBind((string TypeName, string? Assembly) name)
    {
        try
        {
            return _binder.BindToType(name.Assembly, name.TypeName);
        }
        catch (Exception missing) when (missing is JsonException or SerializationException or IOException or TypeLoadException)
        {
            return null;
        }
    }
}
