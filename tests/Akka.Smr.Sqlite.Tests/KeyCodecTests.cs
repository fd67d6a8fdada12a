using System.Buffers;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests;

public sealed class KeyCodecTests
{
    [Fact]
    public void Keys_are_read_back_and_their_bytes_have_their_natural_order()
    {
        var random = new Random(1);
        Check<long>(long.MinValue, -1, 0, 255, 256, long.MaxValue);
        Check<int>(int.MinValue, -1, 0, 1, int.MaxValue);
        Check(DateOnly.MinValue, new DateOnly(2025, 12, 31), new DateOnly(2026, 1, 1), DateOnly.MaxValue);
        Check<byte[]>([], [0], [0, 0], [0, 1], [1], [255], [255, 0]);
        Check("", "\0", "\0\0", "\u0001", "Z", "a", "a\0", "ab", "\u007F", "é", "\u07FF", "\u0800", "\uD83D", "\U0001F600", "\uFF21");
        Check(("", 5L), ("a", -1L), ("a", 0L), ("a\0", long.MinValue), ("ab", 0L));
        Check((1, ("a", 2)), (1, ("b", 1)), (2, ("", 0)));
        Check([.. Enumerable.Range(0, 200).Select(_ => new Guid(random.GetItems<byte>([0, 1, 128, 255], 16))).Distinct().Order()]);
    }

    [Theory]
    [InlineData(typeof(double))]
    [InlineData(typeof(Tuple<int, int>))]
    [InlineData(typeof((string, DateTime)))]
    public void Unsupported_key_type_is_refused_with_the_supported_ones(Type type) => Assert.Contains(
        "Use string, long", Assert.Throws<NotSupportedException>(() => KeyCodec.For(type)).Message, StringComparison.Ordinal);

    private static void Check<T>(params T[] ascending)
    {
        var codec = KeyCodec.For(typeof(T));
        byte[] previous = [];
        foreach (var key in ascending)
        {
            var written = new ArrayBufferWriter<byte>();
            codec.Write(key, written);
            var rest = written.WrittenSpan;
            Assert.Equal(key, (T)codec.Read(ref rest));
            Assert.True(rest.IsEmpty && KeyRange.Compare(previous, written.WrittenSpan) < 0, $"{key}");
            previous = written.WrittenSpan.ToArray();
        }
    }
}
