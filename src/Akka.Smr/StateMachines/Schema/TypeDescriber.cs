using System.Globalization;
using System.Reflection;
using Akka.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>Describes the running code's types, as their serializers store them. It is not thread-safe.</summary>
internal sealed class TypeDescriber
{
    private readonly Akka.Serialization.Serialization _serialization;
    private readonly Subtypes _subtypes;
    private readonly JsonShapes _json;
    private readonly HyperionShapes _hyperion;

    // Every type that a shape or a root has referred to, in the order of the references.
    private readonly OrderedDictionary<(string Format, string Name), Type> _named = [];

    /// <param name="serialization">The actor system's serialization.</param>
    /// <param name="versions">The declarations of one or more versions, the newest first.</param>
    public TypeDescriber(Akka.Serialization.Serialization serialization, IReadOnlyList<DeclaredTypes> versions)
    {
        (_serialization, Versions) = (serialization, versions);
        _subtypes = new Subtypes(versions.SelectMany(static one => one.Roots.Select(static root => root.Type).Append(one.Owner)));
        _json = new JsonShapes(UserJson.Of(serialization), type => Register(TypeShape.Json, type));
        _hyperion = new HyperionShapes(type => Register(TypeShape.Hyperion, type));
    }

    public IReadOnlyList<DeclaredTypes> Versions { get; }

    /// <inheritdoc cref="HyperionLayout.Known" />
    public Type[] KnownHyperionTypes => _hyperion.Known;

    /// <summary>Describes everything. Throws <see cref="NameDeclarationException"/> if former names conflict.</summary>
    /// <param name="isForSnapshot">True to omit the versions, the tables and the types of custom serializers.</param>
    public TypeDescription Describe(bool isForSnapshot)
    {
        var description = new TypeDescription();
        if (!isForSnapshot)
        {
            description.Versions = (Versions[^1].Versions.Oldest, Versions[0].Versions.Newest);
            foreach (var table in Versions.SelectMany(static one => one.Tables))
                description.Tables.TryAdd(table.Name, table.KeyType);
        }

        var roots = Versions.SelectMany(static one => one.Roots).SelectMany(root => PayloadsOf(root).Select(type => (root.Role, type)))
            .Distinct();
        foreach (var (role, type) in roots)
        {
            if (FormatOf(type) is var format && (!isForSnapshot || format is TypeShape.Json or TypeShape.Hyperion))
                description.Roots.Add(new StoredRoot(role, format, Register(format, type)));
        }

        // A shape adds the types of its members.
        for (var i = 0; i < _named.Count; i++)
            description.Add(ShapeOf(_named.GetAt(i).Key.Format, _named.GetAt(i).Value));
        if (description.Roots.Exists(static root => root.Format == TypeShape.Hyperion))
            description.Known.AddRange(KnownHyperionTypes.Select(HyperionShapes.StoredNameOf).Select(TypeReferences.ShortName));
        return description;
    }

    /// <summary>Lists the <see cref="LostReferences"/> of the types in a description that this describer has made.</summary>
    public IEnumerable<TypeChange> LossesIn(TypeDescription description) =>
        from named in _named
        where description.Find(named.Key.Format, named.Key.Name) is { Kind: ShapeKind.Record } && !KnownTypes.IsLibrary(named.Value)
        from loss in TypeModel.Of(named.Value).LostReferences.DescribeAll(
            keepsInstances: named.Key.Format == TypeShape.Json, keepsSubscribers: named.Key.Format == TypeShape.Hyperion)
        select new TypeChange($"{named.Key.Name} {loss.Name}", loss.Warning);

    /// <summary>Lists the types that the application declares, with their subtypes. Its former events are left out.</summary>
    public IEnumerable<Type> CurrentTypes() =>
        Versions.SelectMany(static one => one.Roots).Where(static root => !KnownTypes.IsOwn(root.Type))
            .SelectMany(root => Concrete(root.Type)).Distinct();

    /// <summary>Returns true if some version accepts objects of a type in a role.</summary>
    public bool Declares(string role, Type type) =>
        Accepts(role, type) || (StoredRoot.IsMessage(role) && UnionType.Of(type) is { Cases: not [] }
            && UnionType.CasesWithin(type).All(one => UnionType.Of(one) is { Cases: not [] } || Accepts(role, one)));

    /// <summary>Returns the type to which a shape of this describer refers; null if the reference names no shape.</summary>
    public Type? Find(string format, string reference) => _named.TryGetValue((format, reference), out var type) ? type : null;

    /// <summary>Returns the type as which the serializer reads a recorded one; null if it finds none.</summary>
    public Type? Resolve(TypeShape recorded)
    {
        if (Find(recorded.Format, recorded.Name) is { } known && StoredNameOf(recorded.Format, known) == recorded.StoredName)
            return known;
        try
        {
            return recorded.Format == TypeShape.Hyperion ? _hyperion.Resolve(recorded.StoredName) : _json.Resolve(recorded.StoredName);
        }
        catch (Exception missing) when (missing is not (OutOfMemoryException or NameDeclarationException))
        {
            // A binder may throw anything for a name that it does not know.
            return null;
        }
    }

    /// <summary>Returns the <see cref="TypeShape.Format"/> in which objects of a type are written.</summary>
    public string FormatOf(Type type)
    {
        // A node with remoting has other serializers for scalars than one without, and reads both.
        if (TypeReferences.KeywordOf(type) is not null || (KnownTypes.IsLibrary(type) && !type.IsGenericType))
            return TypeShape.Json;
        var serializer = DeclaredSerializers.Of(_serialization, type);
        return serializer.GetType() == typeof(NewtonSoftJsonSerializer) ? TypeShape.Json
            : _hyperion.Recognizes(serializer) ? TypeShape.Hyperion
            : (MessagePackShapes.Recognizes(serializer, type) ? TypeShape.MessagePackPrefix : TypeShape.OtherPrefix)
                + serializer.Identifier.ToString(CultureInfo.InvariantCulture);
    }

    public string StoredNameOf(string format, Type type) =>
        format == TypeShape.Hyperion ? HyperionShapes.StoredNameOf(type) : _json.StoredNameOf(type);

    public TypeShape ShapeOf(string format, Type type)
    {
        var opaque = new TypeShape(format, ShapeKind.Opaque, StoredNameOf(format, type));
        if (KnownTypes.IsLibrary(type) && !type.IsGenericType)
            return opaque;
        if (opaque.IsOfUnknownSerializer)
        {
            var inside = _subtypes.TypesInside(type).ToList();
            opaque.Subtypes.AddRange(inside.SelectMany(_subtypes.Of).Select(one => NameOf(format, one)).Distinct());
            opaque.Cases.AddRange(inside.Append(type).SelectMany(CasesOf).Select(one => NameOf(format, one)).Distinct());
            return opaque;
        }

        var shape = format == TypeShape.Json ? _json.Describe(type, opaque)
            : format == TypeShape.Hyperion ? _hyperion.Describe(type, opaque)
            : new MessagePackShapes(part => Register(format, part)).Describe(type, opaque);
        if ((!shape.IsOfMessagePack || type.IsAbstract) && shape.Kind is ShapeKind.Record or ShapeKind.Abstract or ShapeKind.Enum)
            shape.Subtypes.AddRange(_subtypes.Of(type).Select(subtype => Register(format, subtype)).Distinct());
        if (!shape.IsOfMessagePack && shape.Kind is ShapeKind.Record or ShapeKind.Abstract)
            shape.Cases.AddRange(CasesOf(type).Select(held => RegisterCase(format, held)).Distinct());
        return shape.Kind == ShapeKind.Enum && type.IsEnum ? WithMembersOfEnum(type, shape) : shape;
    }

    private static TypeShape WithMembersOfEnum(Type type, TypeShape shape)
    {
        var values = type.GetFields(BindingFlags.Public | BindingFlags.Static).OrderBy(static field => field.MetadataToken)
            .Select(static field => (Enum)field.GetValue(null)!);

        // A combination of flags is stored as its parts.
        return shape with
        {
            Members =
            [
                .. values.Select(static value => new ShapeMember(NameOf(value), value.ToString("D")))
                    .Where(static member => !member.Name.Contains(',', StringComparison.Ordinal)).Distinct(),
            ],
            ReadAs = name => EnumNames.ValueOf(type, name) is Enum value ? NameOf(value) : null,
        };

        static string NameOf(Enum value) => EnumNames.StoredNameOf(value) ?? value.ToString();
    }

    /// <summary>Returns the application's types that a declaration stands for.</summary>
    private IEnumerable<Type> Concrete(Type declared) =>
        KnownTypes.IsOwn(declared) || (declared.IsAbstract && !KnownTypes.IsLibrary(declared))
            ? _subtypes.Of(declared)
            : _subtypes.Of(declared).Append(Nullable.GetUnderlyingType(declared) ?? declared);

    private IEnumerable<Type> CasesOf(Type type) =>
        (UnionType.Of(type)?.Cases ?? []).Where(static one => TypeReferences.NestingOf(one) <= TypeReferences.MaxNesting)
            .SelectMany(Concrete);

    /// <summary>Returns the types of a root's payloads. A union's shape has its cases, except where they have another serializer.</summary>
    private IEnumerable<Type> PayloadsOf((string Role, Type Type) root) => Concrete(root.Type).Concat(StoredRoot.IsMessage(root.Role)
        ? UnionType.CasesWithin(root.Type).SelectMany(Concrete)
            .Where(one => DeclaredSerializers.Exists(_serialization, one) && FormatOf(one) != FormatOf(root.Type))
        : []);

    private bool Accepts(string role, Type type) => Versions.SelectMany(static one => one.Roots).Any(root => root.Role == role
        && (root.Type.IsAssignableFrom(type) || (StoredRoot.IsMessage(role) && UnionType.IsCaseOf(root.Type, type))));

    /// <summary>
    /// Gives shapes only to the application's types in a case. A member refers to any other type by the same name, and would be compared
    /// with that shape, also by version 2.0.0.
    /// </summary>
    private string RegisterCase(string format, Type type)
    {
        if (!type.IsArray && !KnownTypes.IsLibrary(type) && !KnownTypes.IsOwn(type))
            return Register(format, type);
        foreach (var part in type.GetElementType() is { } element ? [element] : type.GenericTypeArguments)
            RegisterCase(format, part);
        return NameOf(format, type);
    }

    private string NameOf(string format, Type type) => TypeReferences.ShortName(StoredNameOf(format, type));

    private string Register(string format, Type type)
    {
        var name = NameOf(format, type);
        _named.TryAdd((format, name), type);
        return name;
    }
}
