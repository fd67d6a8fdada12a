using System.Reflection;

namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>
/// Reads and writes values of one type. A message is a positional record whose parameters are its fields in the order of the wire, so that
/// one declaration describes all its versions in both directions. A null in a field that is not nullable is read as empty.
/// </summary>
internal sealed record Layout(Func<WireReader, object?> Read, Action<WireWriter, object?> Write, object? Empty)
{
    private static readonly Dictionary<Type, Layout> Primitives = new(
    [
        Primitive(static from => from.Boolean(), static (to, value) => to.Boolean(value)),
        Primitive(static from => from.Int8(), static (to, value) => to.Int8(value)),
        Primitive(static from => from.Int16(), static (to, value) => to.Int16(value)),
        Primitive(static from => from.Int32(), static (to, value) => to.Int32(value)),
        Primitive(static from => from.Int64(), static (to, value) => to.Int64(value)),
        Primitive(static from => (KafkaError)from.Int16(), static (to, value) => to.Int16((short)value)),
        Primitive(static from => (ApiKey)from.Int16(), static (to, value) => to.Int16((short)value)),
        Primitive(static from => new Uuid(from.Int64(), from.Int64()), static (to, value) => to.Int64(value.High).Int64(value.Low)),
        Primitive(static from => from.NullableString(), static (to, value) => to.String(value), ""),
        Primitive(static from => from.Bytes(), static (to, value) => to.Bytes(value.Span)),
        Primitive(static from => (ReadOnlyMemory<byte>)from.Bytes(), static (to, value) => to.Bytes(value.Span)),
        Primitive(static from => new RecordSet([from.Bytes()]), static (to, value) => to.Records(value)),
    ]);

    public static Layout Of<T>() => Cached<T>.Value;

    public static Layout Create(Type type) => Primitives.GetValueOrDefault(type) ?? (type.IsArray ? OfArray(type) : OfRecord(type));

    private static KeyValuePair<Type, Layout> Primitive<T>(Func<WireReader, T> read, Action<WireWriter, T> write, T? empty = default) =>
        new(typeof(T), new Layout(from => read(from), (to, value) => write(to, (T)value!), empty));

    private static Layout OfArray(Type type)
    {
        var element = Create(type.GetElementType()!);
        return new Layout(ReadArray, WriteArray, Array.CreateInstanceFromArrayType(type, 0));

        object? ReadArray(WireReader from)
        {
            var items = from.Count() is >= 0 and var count ? Array.CreateInstanceFromArrayType(type, count) : null;
            for (var i = 0; i < items?.Length; i++)
                items.SetValue(element.Read(from) ?? element.Empty, i);
            return items;
        }

        void WriteArray(WireWriter to, object? value)
        {
            var items = (Array?)value;
            to.Length(items?.Length ?? -1);
            for (var i = 0; i < items?.Length; i++)
                element.Write(to, items.GetValue(i));
        }
    }

    private static Layout OfRecord(Type type)
    {
        var constructor = type.GetConstructors().Single();
        var create = ConstructorInvoker.Create(constructor);
        var fields = Array.ConvertAll(constructor.GetParameters(), parameter => new Field(type, parameter));
        return new Layout(ReadRecord, WriteRecord, null);

        object ReadRecord(WireReader from)
        {
            var values = new object?[fields.Length];
            for (var i = 0; i < values.Length; i++)
                values[i] = fields[i].ReadFrom(from);
            from.SkipTags();
            return create.Invoke(values.AsSpan());
        }

        void WriteRecord(WireWriter to, object? value)
        {
            foreach (var field in fields)
                field.WriteTo(to, value);
            to.NoTags();
        }
    }

    private static class Cached<T>
    {
        public static readonly Layout Value = Create(typeof(T));
    }

    private sealed class Field
    {
        private readonly Layout _layout;
        private readonly MethodInvoker _get;
        private readonly VersionsAttribute _versions;
        private readonly object? _ifNull, _ifAbsent;

        public Field(Type owner, ParameterInfo parameter)
        {
            _layout = Create(parameter.ParameterType);
            _get = MethodInvoker.Create(owner.GetProperty(parameter.Name!)!.GetMethod!);
            _versions = parameter.GetCustomAttribute<VersionsAttribute>() ?? new VersionsAttribute(0);
            _ifNull = new NullabilityInfoContext().Create(parameter).ReadState == NullabilityState.Nullable ? null : _layout.Empty;
            _ifAbsent = _versions.Otherwise ?? (parameter.HasDefaultValue ? parameter.DefaultValue : null) ?? _ifNull;
        }

        public object? ReadFrom(WireReader from) => IsIn(from.Version) ? _layout.Read(from) ?? _ifNull : _ifAbsent;

        public void WriteTo(WireWriter to, object? owner)
        {
            if (IsIn(to.Version))
                _layout.Write(to, _get.Invoke(owner));
        }

        private bool IsIn(short version) => version >= _versions.First && version <= _versions.Last;
    }
}
