using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Earlier;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Json.Plain;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;

namespace Akka.Smr.Values.Json;

/// <summary>
/// The JSON format for user objects that have no serializer of their own. It round-trips on any node, in any time zone and culture.
/// Akka.NET's JSON serializer, their usual fallback, does so only for most objects.
/// <para>It supports these values as the root, in members, items and keys, and declared as <c>object</c>:</para>
/// <list type="bullet">
/// <item>null, numbers, decimals with their scale, strings, <see cref="Guid"/>, enums, dates with their kind, offsets and times;</item>
/// <item>records, structs, tuples and classes by their public members, including those that only a constructor sets;</item>
/// <item>arrays and the lists, sets, stacks, queues and dictionaries of .NET, including immutable and frozen ones, with keys of any type.
/// If a member is declared as an interface, it may also hold the result of LINQ or a collection expression, which is read as an
/// array;</item>
/// <item>the <see cref="CommonTypes"/>, such as singletons and value objects with a converter;</item>
/// <item>actor refs, which refer to the same actor on every node, whether it is alive or has terminated.</item>
/// </list>
/// <para>It preserves no private fields, and only <see cref="StoredComparers"/>. Types are named and resolved as in Akka.NET's JSON
/// serializer, with its binder and converters.</para>
/// </summary>
internal sealed class UserJson
{
    /// <summary>The maximum nesting depth. Deeper nesting could overflow a reader's stack.</summary>
    public const int MaxNestingDepth = 128;

    /// <summary>Precedes JSON that has every member. It is white space, which earlier versions ignore and never write.</summary>
    public const byte CompleteMark = (byte)' ';

    // A thread reuses its writer's buffer unless it has grown beyond this size.
    private const int MaxSpareCharacters = 64 * 1024;

    private static readonly ConditionalWeakTable<Akka.Serialization.Serialization, UserJson> OfSystems = [];
    private static readonly JsonSerializerSettings AsWritten =
        new() { DateParseHandling = DateParseHandling.None, MaxDepth = MaxNestingDepth };

    // The types that Akka.NET's JSON serializer writes as a string, and reads as a string or a date.
    private static readonly HashSet<Type> TypesAsText =
    [
        typeof(string), typeof(char), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly),
        typeof(TimeSpan),
        typeof(Uri), typeof(Version),
    ];

    private readonly LegacyJsonWriter _legacyWriter;
    private readonly NewtonSoftJsonSerializer _legacyReader;
    private readonly JsonSerializerSettings _legacyOutputs;
    private readonly UserTypeNames? _boundNames;
    private readonly IReadOnlyList<string>? _allowedNames;
    private readonly PolymorphicValueConverter _root;
    private readonly JsonSerializer _trees;
    private readonly JsonSerializer _sortedTrees;
    private readonly JsonSerializer _treesWithoutUnset;
    private readonly JsonSerializerSettings _graphs;
    private readonly JsonSerializerSettings _converting;
    private readonly CompleteSerializers _withCommonTypes;
    private readonly CompleteSerializers _withoutCommonTypes;

    private UserJson(ExtendedActorSystem system)
    {
        // Created in the same way as the actor system's own serializer, so that the user's settings for that one apply here.
        var akka = CreateAkkaSerializer(system);
        var converters = akka.Settings.Converters.Where(converter => converter.GetType().DeclaringType != typeof(NewtonSoftJsonSerializer))
            .ToArray();
        _legacyWriter = new LegacyJsonWriter(akka.Settings);
        _boundNames = akka.Settings.SerializationBinder is { } binder ? new UserTypeNames(binder) : null;
        _root = new PolymorphicValueConverter(system);
        _trees = JsonSerializer.Create(Settings(akka.Settings, new UserContracts(system, converters, isGraph: false)));
        _sortedTrees = JsonSerializer.Create(Settings(akka.Settings, new UserContracts(system, converters, isGraph: false, sorts: true)));
        _treesWithoutUnset = JsonSerializer.Create(
            Settings(akka.Settings, new UserContracts(system, converters, isGraph: false, omitsUnset: true, sorts: true)));
        _graphs = Settings(akka.Settings, new UserContracts(system, converters, isGraph: true));
        var marks = new ComparerMarks(new UserTypeNames(akka.Settings.SerializationBinder));
        var comparers = new StoredComparers(marks, SmrSettings.ToleratesUnknownComparers(system.Settings.Config));
        _converting = Settings(akka.Settings, new UserContracts(system, converters, isGraph: false) { Converts = true });
        CompleteSerializers Create(bool hasCommonTypes) => new(
            (isGraph, isCompared, reads, converts) => Settings(akka.Settings, new CompleteContracts(system, converters, isGraph, isCompared)
            {
                Comparers = comparers,
                Reads = reads,
                Converts = converts,
                HasCommonTypes = hasCommonTypes,
            }),
            hasFastPath: _boundNames is null && converters.All(static one => one is DiscriminatedUnionConverter), hasCommonTypes);
        (_withCommonTypes, _withoutCommonTypes) = (Create(hasCommonTypes: true), Create(hasCommonTypes: false));

        EncodesTypeNames = akka.Settings.TypeNameHandling != TypeNameHandling.None;
        var (isRestricted, names) = SmrSettings.ReadPayloadTypes(system.Settings.Config);
        _allowedNames = isRestricted || names.Count > 0 || !EncodesTypeNames ? names : null;
        IsAkkaSerializerRegistered = Type.GetType(system.Settings.Config.GetString("akka.actor.serializers.json", ""))
            == typeof(NewtonSoftJsonSerializer);
        UnknownMembers = new UnknownMembers(system);

        _legacyReader = CreateAkkaSerializer(system);
        var (settings, serializer) = (_legacyReader.Settings, (JsonSerializer)_legacyReader.Serializer);
        settings.ContractResolver = serializer.ContractResolver = new LegacyContracts(settings);
        _legacyOutputs = new JsonSerializerSettings(settings)
        {
            SerializationBinder = new FormerNameBinder(settings.SerializationBinder),
            ContractResolver = new LegacyContracts(CreateAkkaSerializer(system).Settings, sorts: true),
        };
        settings.SerializationBinder = serializer.SerializationBinder = new UserTypeNames(settings.SerializationBinder);
    }

    /// <summary>False if the user has replaced Akka's JSON serializer, for example with a subclass that has the same id.</summary>
    public bool IsAkkaSerializerRegistered { get; }

    /// <summary>The serializer whose contracts list the stored members. Stored hashes depend on them, so they have no stand-ins.</summary>
    public JsonSerializer MemberModel => _withoutCommonTypes.Trees;

    /// <summary>The serializer that writes values at the newest feature level.</summary>
    public JsonSerializer NewestModel => _withCommonTypes.Trees;

    /// <summary>The fast path; null if the user has configured a binder or a converter.</summary>
    public PlainJson? Plain => Complete.Plain;

    /// <summary>Reports the members that a deserialization skips.</summary>
    public UnknownMembers UnknownMembers { get; }

    public ResolvedTypes ResolvedTypes { get; } = new();

    /// <summary>False if Akka's JSON serializer has <c>encode-type-names = false</c>.</summary>
    public bool EncodesTypeNames { get; }

    private CompleteSerializers Complete => PayloadSession.Rules.PrecedesCommonTypes ? _withoutCommonTypes : _withCommonTypes;

    /// <summary>Returns the instance of an actor system.</summary>
    public static UserJson Of(Akka.Serialization.Serialization serialization) =>
        OfSystems.TryGetValue(serialization, out var known)
            ? known
            : OfSystems.GetValue(serialization, static of => new UserJson(of.System));

    /// <summary>
    /// Writes an object after <paramref name="reservedBytes"/> unused bytes and the byte <paramref name="formatByte"/>. For an unsupported
    /// value, throws an exception with its path in the object.
    /// </summary>
    public byte[] Write(
        object value, PayloadUse use, byte formatByte, int reservedBytes = 0, PayloadFormatVersion format = PayloadFormatVersion.Fourth)
    {
        try
        {
            var mayBePlain = format == PayloadFormatVersion.Fourth && use != PayloadUse.State;
            return (mayBePlain ? Plain?.TryWrite(value, use, formatByte, reservedBytes) : null)
                ?? WriteWithJsonNet(value, use, formatByte, reservedBytes, format);
        }
        catch (Exception thrown) when (thrown is JsonSerializationException or InvalidCastException)
        {
            // Json.NET converts every IConvertible to a string, which some refuse.
            throw new JsonSerializationException($"{thrown.Message} {ConverterAdvice.Text}", thrown);
        }
    }

    /// <summary>Writes an object without the fast path.</summary>
    public byte[] WriteWithJsonNet(object value, PayloadUse use, byte formatByte, int reservedBytes, PayloadFormatVersion format)
    {
        var isCompared = PayloadSession.Rules.IsCompared && use != PayloadUse.State;
        var (trees, graphs) = format != PayloadFormatVersion.Fourth ? (isCompared ? _sortedTrees : _trees, _graphs)
            : isCompared ? (Complete.ComparedTrees, Complete.ComparedGraphs)
            : (Complete.Trees, Complete.Graphs);
        if (use == PayloadUse.State)
            return WriteGraph();
        try
        {
            return format == PayloadFormatVersion.Third
                ? WriteWithoutUnset(value, use, formatByte, reservedBytes)
                : Write(trees, value, use, formatByte, reservedBytes);
        }
        catch (JsonSerializationException)
        {
            // The object may contain a cycle, which the tree serializer rejects. That is the same on every replica.
            return WriteGraph();
        }

        // A serializer keeps numbering the objects that it has seen, so each graph needs a new one.
        byte[] WriteGraph() => Write(JsonSerializer.Create(graphs), value, use, formatByte, reservedBytes);
    }

    /// <summary>Writes a request for members that read only Akka.NET's JSON format.</summary>
    public byte[] WriteLegacy(object request, bool limitDepth) => _legacyWriter.Write(request, limitDepth);

    /// <summary>Writes a reply or a state as Akka.NET's serializer does, except for former names and the order.</summary>
    public byte[] WriteLegacyOutput(object value, bool limitDepth) =>
        Encoding.UTF8.GetBytes(LegacyJsonWriter.Serialize(value, _legacyOutputs, limitDepth));

    /// <summary>
    /// Reads Akka's own JSON with former names, and with a binder that enforces <see cref="AllowedTypes"/>. A manifest would bypass it, so
    /// none is used.
    /// </summary>
    public object? ReadLegacy(byte[] json) =>
        UnknownMembers.Read(json, (_legacyReader, json), static (from, _) => from._legacyReader.FromBinary(from.json, null));

    /// <summary>Returns the name under which the user's binder writes a type; null if there is no binder or it refuses the type.</summary>
    public string? BoundNameOf(Type type)
    {
        try
        {
            return _boundNames?.FullNameOf(type);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // The type may be one that is never written, such as an interface or a type with a serializer of its own.
            return null;
        }
    }

    /// <summary>The types that requests to a state machine with these message types may name, or null if there is no restriction.</summary>
    public AllowedTypes? AllowedTypesFor(IEnumerable<Type> declared, bool hasUnionCases = true) =>
        _allowedNames is null ? null : new AllowedTypes(declared, _allowedNames, hasUnionCases);

    /// <summary>Deserializes an object, regardless of the purpose for which it was written.</summary>
    public object? Read(ReadOnlySpan<byte> json) => Plain?.TryRead(json) ?? ReadWithJsonNet(json);

    /// <summary>Deserializes an object without the fast path.</summary>
    public object? ReadWithJsonNet(ReadOnlySpan<byte> json)
    {
        object? value;
        try
        {
            value = Read(json, IsReadAsComplete(json) ? CompleteFor(json).ReaderOf(json) : _trees, root: null);
        }
        catch (Exception failure) when (ChangedTypes.MayExplain(failure))
        {
            value = ReadConverted(json, root: null);
        }

        if (value is not null)
            Plain?.Learn(json, value.GetType());
        return value;
    }

    /// <summary>Deserializes an object with <see cref="ChangedTypes"/>. A collection type replaces that of the stored root.</summary>
    public object? ReadConverted(ReadOnlySpan<byte> json, Type? root) =>
        Read(json, ChangedTypes.CreateReader(IsReadAsComplete(json) ? CompleteFor(json).Converting : _converting), root);

    /// <summary>True if the rules of the fourth format apply to reading this JSON.</summary>
    public static bool IsReadAsComplete(ReadOnlySpan<byte> json) => json is [CompleteMark, ..] && !PayloadSession.Rules.ReadsAsEarlier;

    /// <summary>Returns the text that a reader parses.</summary>
    public static string TextOf(ReadOnlySpan<byte> json) =>
        IsReadAsComplete(json) ? UnpairedSurrogates.Unescape(json) : Encoding.UTF8.GetString(json);

    private CompleteSerializers CompleteFor(ReadOnlySpan<byte> json) =>
        PayloadSession.Rules.PrecedesCommonTypes && !ExtendedContent.HasStandIn(json) ? _withoutCommonTypes : _withCommonTypes;

    private object? Read(ReadOnlySpan<byte> json, JsonSerializer serializer, Type? root) =>
        UnknownMembers.Read(json, (Format: this, serializer, root), static (by, bytes) => by.Format.Parse(bytes, by.serializer, by.root));

    private object? Parse(ReadOnlySpan<byte> json, JsonSerializer serializer, Type? root)
    {
        if (PayloadSession.Rules.ReadsAsEarlier && ExtendedContent.IsIn(json))
            throw ExtendedContent.NeedsUpgrade();
        using var reader = new PayloadReader(TextOf(json)) { IsState = json is [.., UnknownMembers.StateMark] };
        if (!reader.Read())
            throw new SerializationException("The payload contains no JSON.");
        var value = DeepFailures.Guard((Converter: _root, reader, serializer, root), static call => call.root is null
            ? call.Converter.Read(call.reader, call.serializer)
            : CollectionConversion.Read(call.reader, call.root, call.serializer));
        if (reader.LostComparer is { } lost && value is not null)
            UnknownMembers.WarnOnce(value.GetType(), "$comparer", $"{value.GetType()} is read without a comparer. {lost}");
        var hasMore = reader.Read();
        if (reader.TokenType == JsonToken.Comment && ExtendedContent.IsIn(json))
            hasMore = reader.Read();
        if (reader.TokenType == JsonToken.Comment && ExtendedContent.HasStandIn(json))
            hasMore = reader.Read();
        return hasMore ? throw new SerializationException("The payload has extra content after the JSON value.") : value;
    }

    /// <summary>
    /// Reads a scalar in Akka.NET's JSON format as the expected type. Returns null if it is not a valid value of that type.
    /// </summary>
    public static object? ReadPlain(ReadOnlySpan<byte> json, Type expected)
    {
        var type = Nullable.GetUnderlyingType(expected) ?? expected;
        var isPlain = json switch
        {
            [(byte)'"', ..] => type.IsEnum || TypesAsText.Contains(type),
            [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..] => type.IsEnum || type.IsPrimitive,
            _ => false,
        };
        try
        {
            return isPlain ? JsonConvert.DeserializeObject(Encoding.UTF8.GetString(json), type, AsWritten) : null;
        }
        catch (Exception other) when (other is JsonException or FormatException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Creates Akka.NET's JSON serializer with the application's settings.</summary>
    public static NewtonSoftJsonSerializer CreateAkkaSerializer(ExtendedActorSystem system)
    {
        var configured = system.Settings.Config.GetConfig("akka.actor.serialization-settings.json");
        return configured.IsNullOrEmpty() ? new NewtonSoftJsonSerializer(system) : new NewtonSoftJsonSerializer(system, configured);
    }

    private byte[] WriteWithoutUnset(object value, PayloadUse use, byte formatByte, int reservedBytes) => UnsetMembers.Write(
        value, one => Write(_treesWithoutUnset, one, use, formatByte, reservedBytes), bytes => Read(bytes.AsSpan(reservedBytes + 1)));

    private static byte[] Write(JsonSerializer serializer, object value, PayloadUse use, byte formatByte, int reservedBytes)
    {
        var session = PayloadSession.Current;
        var (text, outer) = (session.SpareText ?? new StringBuilder(1024), (session.HasExtendedContent, session.HasStandIn));
        (session.SpareText, session.HasExtendedContent, session.HasStandIn) = (null, false, false);
        try
        {
            if (serializer.ContractResolver is CompleteContracts)
                text.Append((char)CompleteMark);
            using (CanonicalOrder.Begin(text))
            using (var writer = new PayloadWriter(new StringWriter(text, CultureInfo.InvariantCulture), use))
                writer.Guard(value, serializer, PolymorphicValueConverter.Write);
            if (session.HasExtendedContent || session.HasStandIn)
                text.Append(session.HasStandIn ? ExtendedContent.StandInMark : ExtendedContent.Mark);
            return Bytes(text, formatByte, reservedBytes);
        }
        finally
        {
            (session.HasExtendedContent, session.HasStandIn) = outer;
            if (text.Capacity <= MaxSpareCharacters)
                session.SpareText = text.Clear();
        }
    }

    private static byte[] Bytes(StringBuilder text, byte formatByte, int reservedBytes)
    {
        // Most payloads are in the builder's first chunk, and need no copy as a string.
        var chunks = text.GetChunks();
        var json = chunks.MoveNext() && chunks.Current.Length == text.Length ? chunks.Current.Span : text.ToString();
        if (json is [(char)CompleteMark, ..])
            json = UnpairedSurrogates.Escape(json);
        var bytes = new byte[reservedBytes + 1 + Encoding.UTF8.GetByteCount(json)];
        bytes[reservedBytes] = formatByte;
        Encoding.UTF8.GetBytes(json, bytes.AsSpan(reservedBytes + 1));
        return bytes;
    }

    private JsonSerializerSettings Settings(JsonSerializerSettings akka, UserContracts contracts) => new()
    {
        ContractResolver = contracts,
        SerializationBinder = new UserTypeNames(akka.SerializationBinder, ResolvedTypes),
        Culture = CultureInfo.InvariantCulture,
        TypeNameHandling = TypeNameHandling.Auto,
        ConstructorHandling = ConstructorHandling.AllowNonPublicDefaultConstructor,
        ObjectCreationHandling = ObjectCreationHandling.Replace,
        DateParseHandling = DateParseHandling.None,
        NullValueHandling = NullValueHandling.Include,
        DefaultValueHandling = DefaultValueHandling.Include,
        ReferenceLoopHandling = ReferenceLoopHandling.Error,
        MaxDepth = MaxNestingDepth,
        Error = DeepFailures.OnError,

        // Records have value equality, but only the same instance forms a reference loop.
        EqualityComparer = ReferenceEqualityComparer.Instance,
    };
}
