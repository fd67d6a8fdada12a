using Akka.Remote.Sockets.Framing;
using Akka.Remote.Sockets.IO;

namespace Akka.Remote.Sockets.Tests;

public sealed class FramingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Frames_are_decoded_wherever_the_stream_is_split(bool isBigEndian)
    {
        byte[] stream = isBigEndian
            ? [0, 0, 0, 1, 7, 0, 0, 0, 0, 0, 0, 0, 3, 1, 2, 3, 0, 0, 0, 2, 9]
            : [1, 0, 0, 0, 7, 0, 0, 0, 0, 3, 0, 0, 0, 1, 2, 3, 2, 0, 0, 0, 9];
        for (var first = 0; first <= stream.Length; first++)
        {
            for (var second = first; second <= stream.Length; second++)
            {
                List<byte[]> payloads = [];
                var decoder = new FrameDecoder(new FrameFormat(100, isBigEndian), payload => payloads.Add(payload.ToByteArray()));
                decoder.Decode(stream.AsSpan(..first));
                decoder.Decode(stream.AsSpan(first..second));
                decoder.Decode(stream.AsSpan(second..));
                Assert.Equal([[7], [1, 2, 3]], payloads);
            }
        }
    }

    [Theory]
    [InlineData(97u)]
    [InlineData(0x7FFF_FFFFu)]
    [InlineData(0x8000_0000u)]
    [InlineData(0xFFFF_FFFFu)]
    public void Oversized_frame_is_refused_at_its_header(uint length)
    {
        var decoder = new FrameDecoder(new FrameFormat(100, !BitConverter.IsLittleEndian), _ => { });
        decoder.Decode([.. BitConverter.GetBytes(96), .. new byte[96]]);

        var refusal = Assert.Throws<InvalidDataException>(() => decoder.Decode(BitConverter.GetBytes(length)));

        Assert.Contains($"{length + 4L} bytes, and maximum-frame-size is 100 bytes", refusal.Message);
    }

    [Fact]
    public void Byte_queue_behaves_like_a_list()
    {
        var (random, queue, model) = (new Random(1), new ByteQueue(), new List<byte>());
        for (var step = 0; step < 3000; step++)
        {
            var bytes = new byte[random.Next(6000)];
            random.NextBytes(bytes);
            queue.Append(bytes);
            model.AddRange(bytes);
            var removed = Math.Min(model.Count, random.Next(6500));
            queue.Remove(removed);
            model.RemoveRange(0, removed);
            Assert.True(queue.Bytes.SequenceEqual(model.ToArray()), $"The content differs at step {step}.");
        }
    }
}
