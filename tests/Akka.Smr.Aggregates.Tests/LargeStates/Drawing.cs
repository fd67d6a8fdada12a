using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace Akka.Smr.Aggregates.Tests.LargeStates;

public sealed record Draw(int Letters);

public sealed record DrawAndShow(int Letters);

public sealed record Undo;

public sealed record Sign(char Initial);

public sealed record GetPicture;

public sealed record Drawn(int Letters);

public sealed record Undone;

public sealed record Signed(char Initial);

public sealed record Picture(ImmutableList<string> Strokes, char Initial = 'a')
{
    /// <summary>Returns a text whose parts differ, so that a test notices their order.</summary>
    public static string StrokeOf(int letters, int ink = 0) =>
        string.Create(letters, ink, static (text, first) =>
        {
            for (var i = 0; i < text.Length; i++)
                text[i] = (char)('a' + ((first + (i / 997)) % 26));
        });
}

/// <summary>An aggregate in which a small event adds a stroke of any size.</summary>
public sealed class Drawing : Aggregate<Picture>
{
    /// <param name="ink">Stands for the code of the event handler, which a test can change.</param>
    public Drawing(StrongBox<int> ink)
        : base(new Picture([]))
    {
        Command<Draw>((_, draw) => Persist(new Drawn(draw.Letters)));
        Command<DrawAndShow>((_, draw) => Persist(new Drawn(draw.Letters)).Reply(static picture => picture));
        Command<Undo>((_, _) => Persist(new Undone()));
        Command<Sign>((_, sign) => Persist(new Signed(sign.Initial)));
        Event<Drawn>((picture, drawn) => picture with { Strokes = picture.Strokes.Add(Picture.StrokeOf(drawn.Letters, ink.Value)) });
        Event<Undone>((picture, _) => picture with { Strokes = picture.Strokes.RemoveAt(picture.Strokes.Count - 1) });
        Event<Signed>((picture, signed) => picture with { Initial = signed.Initial });
        Query<GetPicture>(static picture => picture);
    }
}
