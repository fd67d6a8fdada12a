using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Reflection;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.Values.Serializers;

/// <summary>
/// Refuses a payload whose values Hyperion has read into other members. With <c>version-tolerance</c>, which is Akka.NET's default,
/// Hyperion writes the names of a type's fields before its first object, but its reader skips them. It is thread-safe.
/// </summary>
/// <remarks>
/// Such a manifest is a marker, the type's name, the number of fields as a byte, and their names. An int32 length precedes each name.
/// </remarks>
internal sealed class HyperionManifests(HyperionLayout layout)
{
    /// <summary>The id of Akka.NET's Hyperion serializer.</summary>
    public const int SerializerId = AkkaInternals.HyperionId;

    private const byte Marker = 251;
    private const byte MarkerWithoutFields = 255;
    private const byte ByteArrayMarker = 9;
    private const int MaxNameBytes = 4096;

    // Hostile messages can have any number of manifests.
    private const int MaxRemembered = 4096;

    private static readonly ConditionalWeakTable<AkkaSerialization, HyperionManifests> OfSystems = [];

    private readonly ConcurrentDictionary<ulong, bool> _accepted = new();

    /// <summary>Throws <see cref="SerializationException"/> if a stored member has another position in its type.</summary>
    public static void Verify(AkkaSerialization serialization, ReadOnlySpan<byte> body)
    {
        var manifests = OfSystems.GetValue(serialization, static of => new(LayoutOf(of) ?? new()));
        for (var at = 0; body[at..].IndexOf(Marker) is >= 0 and var distance;)
        {
            at += distance;
            var length = Read(body[at..], names: null);

            // A byte array may hold other output of Hyperion, which is not read now.
            if (body[..at] is [.., ByteArrayMarker, _, _, _, _] && BinaryPrimitives.ReadInt32LittleEndian(body[(at - 4)..]) is var bytes
                && bytes >= length && bytes <= body.Length - at)
                length = bytes;
            else if (length > 0)
                manifests.Check(body.Slice(at, length));
            at += Math.Max(length, 1);
        }
    }

    /// <summary>Returns the next name of a type in a payload, and advances past it. The name is empty at the end.</summary>
    public static ReadOnlySpan<byte> NextTypeName(scoped ref ReadOnlySpan<byte> rest)
    {
        while (rest.IndexOfAny(Marker, MarkerWithoutFields) is >= 0 and var at)
        {
            var start = rest = rest[(at + 1)..];
            var after = start;

            // A negative number before a small one resembles a manifest, but no name with an assembly follows it.
            if (TryReadName(ref after, names: null) && start[sizeof(int)..^after.Length] is var name
                && name.Contains((byte)',') && !name.ContainsAnyInRange((byte)0, (byte)(' ' - 1)))
            {
                rest = after;
                return name;
            }
        }

        return [];
    }

    // Without the settings, a type under a name override is not checked.
    private static HyperionLayout? LayoutOf(AkkaSerialization serialization) =>
        AkkaInternals.Current.SerializersOf(serialization)?.GetValueOrDefault(SerializerId) is { } serializer
            ? HyperionLayout.Of(serializer)
            : null;

    /// <summary>Returns the length of the manifest at the start, or zero if the marker is part of a value.</summary>
    private static int Read(ReadOnlySpan<byte> bytes, List<string>? names)
    {
        var rest = bytes[1..];
        if (!TryReadName(ref rest, names) || rest is not [var count, .. var fields])
            return 0;
        for (var i = 0; i < count; i++)
        {
            if (!TryReadName(ref fields, names))
                return 0;
        }

        return bytes.Length - fields.Length;
    }

    private static bool TryReadName(ref ReadOnlySpan<byte> rest, List<string>? names)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(rest, out var length) || length is <= 0 or > MaxNameBytes
            || length > rest.Length - sizeof(int) || rest.Slice(sizeof(int), length).Contains((byte)0))
            return false;
        names?.Add(Encoding.UTF8.GetString(rest.Slice(sizeof(int), length)));
        rest = rest[(sizeof(int) + length)..];
        return true;
    }

    private void Check(ReadOnlySpan<byte> manifest)
    {
        var key = SnapshotDigest.Of(manifest);
        if (_accepted.ContainsKey(key))
            return;
        List<string> names = [];
        Read(manifest, names);
        if (TryResolve(names[0]) is { } type && HyperionLayout.IsStoredByFields(type))
        {
            var stored = names[1..].ConvertAll(HyperionLayout.MemberNameOf);
            var own = HyperionLayout.FieldsOf(type).ConvertAll(static field => field.Names);
            if (stored.Where((name, at) => own.ElementAtOrDefault(at)?.Contains(name) != true).Intersect(own.SelectMany(all => all)).Any())
            {
                throw new SerializationException(
                    $"Hyperion has written {type} as ({string.Join(", ", stored)}), but reads it as "
                    + $"({string.Join(", ", own.Select(static all => all[^1]))}). It stores members by position, in the order of their "
                    + "current names. Restore the members and their names, and make the change in a new type.");
            }
        }

        if (_accepted.Count < MaxRemembered)
            _accepted.TryAdd(key, true);
    }

    private Type? TryResolve(string name)
    {
        try
        {
            return layout.Resolve(name.Replace(",%core%", "", StringComparison.Ordinal));
        }
        catch (Exception invalid) when (invalid is not OutOfMemoryException)
        {
            // Hyperion has found all types of the payload, so these bytes only resemble a manifest.
            return null;
        }
    }
}
