using Akka.Smr.StateMachines.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests splitting snapshot frames into pieces and reassembling them.</summary>
public sealed class FrameTests
{
    private const int PieceBytes = 100;

    [Theory]
    [Hazard(51)]
    [InlineData(0)]
    [InlineData(0, 0, 1)]
    [InlineData(PieceBytes - 8)]
    [InlineData(PieceBytes - 7)]
    [InlineData(1, 2, 3, 4, 1000, 5, 0, 999)]
    [InlineData(333, 333, 333)]
    public void Frames_of_any_size_round_trip_through_fixed_size_pieces(params int[] sizes)
    {
        var frames = sizes.Select((size, number) => Enumerable.Repeat((byte)(number + 1), size).ToArray()).ToList();
        var pieces = Cut(frames);

        Assert.All(pieces.SkipLast(1), piece => Assert.Equal(PieceBytes, piece.Length));
        Assert.InRange(pieces[^1].Length, 1, PieceBytes);
        Assert.Equal(frames, Read(pieces));
    }

    [Fact]
    [Hazard(52)]
    public void Frames_are_produced_lazily_as_pieces_are_requested()
    {
        var made = 0;
        var cutter = new FrameCutter(Frames().GetEnumerator(), PieceBytes);

        for (var piece = 1; piece <= 10; piece++)
        {
            cutter.Next(out _);
            Assert.InRange(made, piece, piece + 1);
        }

        IEnumerable<ReadOnlyMemory<byte>> Frames()
        {
            while (made < 1000)
            {
                made++;
                yield return new byte[PieceBytes - sizeof(int)];
            }
        }
    }

    private static List<ReadOnlyMemory<byte>> Cut(IEnumerable<byte[]> frames)
    {
        var cutter = new FrameCutter(frames.Select(frame => (ReadOnlyMemory<byte>)frame).GetEnumerator(), PieceBytes);
        var pieces = new List<ReadOnlyMemory<byte>>();
        for (var isLast = false; !isLast;)
            pieces.Add(cutter.Next(out isLast));
        return pieces;
    }

    private static List<byte[]> Read(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        var reader = new FrameReader(int.MaxValue);
        var frames = new List<byte[]>();
        foreach (var piece in pieces)
        {
            var rest = piece;
            while (reader.TryRead(ref rest, out var frame))
                frames.Add(frame.ToArray());
        }

        Assert.True(reader.IsEnded);
        return frames;
    }
}
