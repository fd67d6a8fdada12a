using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Akka.Smr.StateMachines.Tables;

/// <summary>
/// Converts the keys of a table to bytes that have the same order. No encoded key is a prefix of another, so a tuple is the concatenation
/// of its items. Numbers are big-endian with the sign bit inverted. Strings and byte arrays end with 00 00, and have 00 01 for a zero.
/// </summary>
internal abstract class KeyCodec
{
    /// <summary>The name of the key type, which is stored to detect a change.</summary>
    public abstract string Signature { get; }

    /// <summary>Returns the codec of a type. Throws <see cref="NotSupportedException"/> if the type cannot be a key.</summary>
    public static KeyCodec For(Type type) =>
        type == typeof(string) ? new OfString()
        : type == typeof(long) ? new OfInt64()
        : type == typeof(int) ? new OfInt32()
        : type == typeof(Guid) ? new OfGuid()
        : type == typeof(DateOnly) ? new OfDate()
        : type == typeof(byte[]) ? new OfBytes()
        : type is { IsValueType: true, IsGenericType: true, GenericTypeArguments.Length: < 8 } && type.IsAssignableTo(typeof(ITuple))
            ? new OfTuple(type)
        : throw new NotSupportedException(
            $"{type} cannot be the key of a table. Use string, long, int, Guid, DateOnly, byte[], or a value tuple of up to seven of "
            + "these.");

    public abstract void Write(object? key, ArrayBufferWriter<byte> to);

    public abstract object Read(ref ReadOnlySpan<byte> from);

    private static T NotNull<T>(object? key)
        where T : class => (T?)key ?? throw new ArgumentNullException(nameof(key), "A key, or a part of one, must not be null.");

    private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> from, int count)
    {
        var taken = from[..count];
        from = from[count..];
        return taken;
    }

    private sealed class OfInt64 : KeyCodec
    {
        public override string Signature => "long";

        public override void Write(object? key, ArrayBufferWriter<byte> to)
        {
            BinaryPrimitives.WriteInt64BigEndian(to.GetSpan(sizeof(long)), (long)key! ^ long.MinValue);
            to.Advance(sizeof(long));
        }

        public override object Read(ref ReadOnlySpan<byte> from) =>
            BinaryPrimitives.ReadInt64BigEndian(Take(ref from, sizeof(long))) ^ long.MinValue;
    }

    private sealed class OfInt32 : KeyCodec
    {
        public override string Signature => "int";

        public override void Write(object? key, ArrayBufferWriter<byte> to)
        {
            BinaryPrimitives.WriteInt32BigEndian(to.GetSpan(sizeof(int)), (int)key! ^ int.MinValue);
            to.Advance(sizeof(int));
        }

        public override object Read(ref ReadOnlySpan<byte> from) =>
            BinaryPrimitives.ReadInt32BigEndian(Take(ref from, sizeof(int))) ^ int.MinValue;
    }

    private sealed class OfDate : KeyCodec
    {
        private readonly OfInt32 _days = new();

        public override string Signature => "DateOnly";

        public override void Write(object? key, ArrayBufferWriter<byte> to) => _days.Write(((DateOnly)key!).DayNumber, to);

        public override object Read(ref ReadOnlySpan<byte> from) => DateOnly.FromDayNumber((int)_days.Read(ref from));
    }

    private sealed class OfGuid : KeyCodec
    {
        private const int Bytes = 16;

        public override string Signature => "Guid";

        public override void Write(object? key, ArrayBufferWriter<byte> to)
        {
            ((Guid)key!).TryWriteBytes(to.GetSpan(Bytes), bigEndian: true, out var written);
            to.Advance(written);
        }

        public override object Read(ref ReadOnlySpan<byte> from) => new Guid(Take(ref from, Bytes), bigEndian: true);
    }

    private sealed class OfBytes : KeyCodec
    {
        public override string Signature => "byte[]";

        public override void Write(object? key, ArrayBufferWriter<byte> to)
        {
            foreach (var one in NotNull<byte[]>(key))
                to.Write<byte>(one == 0 ? [0, 1] : [one]);
            to.Write<byte>([0, 0]);
        }

        public override object Read(ref ReadOnlySpan<byte> from)
        {
            var bytes = new List<byte>();
            for (var one = Take(ref from, 1)[0]; one != 0 || Take(ref from, 1)[0] != 0; one = Take(ref from, 1)[0])
                bytes.Add(one);
            return bytes.ToArray();
        }
    }

    /// <summary>Writes each UTF-16 code unit like a UTF-8 character. That keeps the ordinal order, and unpaired surrogates.</summary>
    private sealed class OfString : KeyCodec
    {
        public override string Signature => "string";

        public override void Write(object? key, ArrayBufferWriter<byte> to)
        {
            var text = NotNull<string>(key);
            var bytes = to.GetSpan((3 * text.Length) + 2);
            var at = 0;
            foreach (var unit in text)
            {
                if (unit >= 0x800)
                    bytes[at++] = (byte)(0xE0 | (unit >> 12));
                if (unit >= 0x80)
                    bytes[at++] = (byte)((unit >= 0x800 ? 0x80 : 0xC0) | ((unit >> 6) & 0x3F));
                bytes[at++] = (byte)(unit >= 0x80 ? 0x80 | (unit & 0x3F) : unit);
                if (unit == 0)
                    bytes[at++] = 1;
            }

            bytes.Slice(at, 2).Clear();
            to.Advance(at + 2);
        }

        public override object Read(ref ReadOnlySpan<byte> from)
        {
            var text = from.Length <= 256 ? stackalloc char[256] : new char[from.Length];
            var (at, length) = (0, 0);
            while (from[at] != 0 || from[at + 1] != 0)
            {
                var (unit, size) = from[at] switch
                {
                    0 => (0, 2),
                    < 0x80 => (from[at], 1),
                    < 0xE0 => (((from[at] & 0x1F) << 6) | (from[at + 1] & 0x3F), 2),
                    _ => (((from[at] & 0x0F) << 12) | ((from[at + 1] & 0x3F) << 6) | (from[at + 2] & 0x3F), 3),
                };
                text[length++] = (char)unit;
                at += size;
            }

            from = from[(at + 2)..];
            return new string(text[..length]);
        }
    }

    private sealed class OfTuple(Type type) : KeyCodec
    {
        private readonly KeyCodec[] _items = [.. type.GenericTypeArguments.Select(For)];
        private readonly System.Reflection.ConstructorInfo _constructor = type.GetConstructor(type.GenericTypeArguments)!;

        public override string Signature => $"({string.Join(", ", _items.Select(static item => item.Signature))})";

        public override void Write(object? key, ArrayBufferWriter<byte> to)
        {
            for (var i = 0; i < _items.Length; i++)
                _items[i].Write(((ITuple)key!)[i], to);
        }

        public override object Read(ref ReadOnlySpan<byte> from)
        {
            var items = new object[_items.Length];
            for (var i = 0; i < items.Length; i++)
                items[i] = _items[i].Read(ref from);
            return _constructor.Invoke(items);
        }
    }
}
