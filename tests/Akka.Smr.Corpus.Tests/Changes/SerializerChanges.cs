using Akka.Smr.Corpus.Tests.Rollouts;
using static Akka.Smr.Corpus.Tests.Rollouts.ChangeVerdict;
using static Akka.Smr.Corpus.Tests.Rollouts.Counting;

namespace Akka.Smr.Corpus.Tests.Changes;

/// <summary>Changes to types with other serializers than JSON. Their types are named as <see cref="NewSerializers"/> expects.</summary>
public static class SerializerChanges
{
    public enum ModeOldBuild { Post }

    public enum ModeNewBuild { Post, Express }

    public static Change AddMessagePackKey => new Change(
        Summing("pack-add", () => new PackedOldBuild(0), (s, n) => new(s.Sum + n), s => s.Sum),
        Summing("pack-add", () => new PackedNewBuild(0), (s, n) => s with { Sum = s.Sum + n }, s => s.Sum)).Expecting(Works, Stops);

    public static Change AddUnderHyperion => new Change(
        Summing("hyperion-add", () => new CardOldBuild(0), (s, n) => new(s.Sum + n), s => s.Sum),
        Summing("hyperion-add", () => new CardNewBuild(0), (s, n) => s with { Sum = s.Sum + n }, s => s.Sum)).Expecting(Stops, Stops);

    // Hyperion stores members in the order of their names, which this rename changes.
    public static Change RenameUnderHyperion => new Change(
        Summing("hyperion-rename", () => new AccountOldBuild(1000, 0), (s, n) => s with { Fees = s.Fees + n }, s => s.Sum),
        Summing("hyperion-rename", () => new AccountNewBuild(1000, 0), (s, n) => s with { Fees = s.Fees + n }, s => s.Balance))
        .Expecting(Stops, Stops);

    public static Change RenameInHyperionCommand => new Change(
        OfAmounts("hyperion-command", n => new PayOldBuild(n, 100), e => e.Sum),
        OfAmounts("hyperion-command", n => new PayNewBuild(n, 100), e => e.Amount)).Expecting(Stops, Stops);

    public static Change RenameInPlaceInHyperionCommand => new(
        OfAmounts("hyperion-command-in-place", n => new BillOldBuild(n, 100), e => e.Sum),
        OfAmounts("hyperion-command-in-place", n => new BillNewBuild(n, 100), e => e.Total));

    // These serializers store an enum as a number, which the old build keeps.
    public static Change UseNewEnumMemberUnderHyperion => new(
        Keeping("hyperion-enum", n => new SentOldBuild(n, (ModeOldBuild)ModeOf(n)), e => $"{e.Number} {e.Mode:D}"),
        Keeping("hyperion-enum", n => new SentNewBuild(n, ModeOf(n)), e => $"{e.Number} {e.Mode:D}"));

    public static Change UseNewEnumMemberUnderMessagePack => new(
        Keeping("pack-enum", n => new PostedOldBuild(n, (ModeOldBuild)ModeOf(n)), e => $"{e.Number} {e.Mode:D}"),
        Keeping("pack-enum", n => new PostedNewBuild(n, ModeOf(n)), e => $"{e.Number} {e.Mode:D}"));

    // The old build finds no VoucherOldBuild.
    public static Change UseNewSubtypeUnderHyperion => new Change(
        OfAmounts("hyperion-subtype", n => new Tendered(n, new Cash()), e => e.Sum),
        OfAmounts("hyperion-subtype", n => new Tendered(n, n == Rollout.LateCommand ? new VoucherNewBuild() : new Cash()), e => e.Sum))
        .Expecting(HeldBack, HeldBack);

    private static ModeNewBuild ModeOf(int step) => step == Rollout.LateCommand ? ModeNewBuild.Express : ModeNewBuild.Post;

    private static DomainModel Keeping<T>(string name, Func<int, T> step, Func<T, string> show)
        where T : notnull => Of(name, () => step(0), step, (_, last) => last, show);

    public abstract record Tender;

    public sealed record Cash : Tender;

    public sealed record VoucherNewBuild : Tender;

    public sealed record Tendered(int Sum, Tender Tender) : IHyperion;

    public sealed record PayOldBuild(int Sum, int Fees) : IHyperion;

    public sealed record PayNewBuild(int Amount, int Fees) : IHyperion;

    public sealed record BillOldBuild(int Sum, [field: NonSerialized] int Fees) : IHyperion;

    public sealed record BillNewBuild(int Total, [field: NonSerialized] int Fees, [field: Hyperion.Ignore] int Cache = 0) : IHyperion;

    public sealed record SentOldBuild(int Number, ModeOldBuild Mode) : IHyperion;

    public sealed record SentNewBuild(int Number, ModeNewBuild Mode) : IHyperion;

    public sealed record PostedOldBuild(int Number, ModeOldBuild Mode) : IMessagePack;

    public sealed record PostedNewBuild(int Number, ModeNewBuild Mode) : IMessagePack;

    public sealed record PackedOldBuild(int Sum) : IMessagePack;

    public sealed record PackedNewBuild(int Sum, string? Note = null) : IMessagePack;

    public sealed record CardOldBuild(int Sum) : IHyperion;

    public sealed record CardNewBuild(int Sum, long Limit = 0) : IHyperion;

    public sealed record AccountOldBuild(int Sum, int Fees) : IHyperion;

    public sealed record AccountNewBuild([FormerName("Sum")] int Balance, int Fees) : IHyperion;
}
