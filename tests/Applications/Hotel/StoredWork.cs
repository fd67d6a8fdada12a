using Akka.Smr.Aggregates;
using Akka.Smr.Retries;
using static Released.Expectations;
using static Released.Support;

namespace Released;

/// <summary>Checks the timers, effects and calls of the main cluster. <see cref="Fate"/> says what is stored of each booking.</summary>
internal static class StoredWork
{
    /// <summary>The actor has one queue for all ordered effects, so no step of this guest had run.</summary>
    private const string QueuedGuest = "desk-Ordered-2";

    /// <summary>Each round has several ordered bookings, so that the split has moved one of them.</summary>
    private static readonly Book[] OfAggregates =
    [
        .. Books("", Fate.Finished, Fate.Calling, Fate.Throwing, Fate.GivenUp, Fate.Late, Fate.Ended),
        .. UpTo(2).SelectMany(round => UpTo(3).Select(number => new Book($"Ordered-{round}-{number}", Fate.Ordered))),
    ];

    private static readonly Book[] OfDesk = [.. Books("desk-", Fate.Finished, Fate.Calling, Fate.Throwing, Fate.Ordered)];

    public static async Task Check(Node node)
    {
        var at = node.Name;
        await RetrySetAsideWork(node);
        var texts = OfAggregates.Select(book => Texts(book, $" for {book.Guest}"));
        await Eventually($"{at}: the aggregates' work runs once, in order", texts, () =>
            Each(OfAggregates, async book => InOrder(book, await node.Texts("bookings", book.Guest))));
        await Eventually($"{at}: the actor's work runs once, in order", OfDesk.Select(book => Texts(book, "")), () =>
            Each(OfDesk, async book => InOrder(book, await node.DeskTexts(book.Guest))));

        Book[] callers = [.. OfAggregates.Concat(OfDesk).Where(book => book.Fate is Fate.Finished or Fate.Calling or Fate.Throwing)];
        var payments = callers.Select(book =>
            $"[paid in {(book.Fate == Fate.Calling ? "check" : "write")} for {(OfDesk.Contains(book) ? "nobody" : book.Guest)}]");
        await Expect($"{at}: each call has taken effect once", payments, () =>
            Each(callers, book => node.Texts("bookings", $"payee of {book.Guest}")));

        // An effect that had no attempt has no known key.
        var keys = Load<Dictionary<string, string>>("effect-keys");
        var attempts = OfAggregates.Concat(OfDesk).SelectMany(PendingEffects).Select(one => $"{one} {keys.GetValueOrDefault(one)}");
        await Eventually($"{at}: only pending effects run, with their first keys", Sorted(attempts), () => Task.FromResult(
            Sorted(node.Partner.Attempts.Distinct().Select(one => $"{one.Effect} {(keys.ContainsKey(one.Effect) ? one.Key : "")}"))));
        await Expect($"{at}: no work remains", "[]", node.SetAside);
    }

    private static async Task RetrySetAsideWork(Node node)
    {
        var at = node.Name;
        var region = node.Smr.Region("bookings");
        var stored = Load<string[]>("set-aside");
        await Expect($"{at}: the aggregates' work that is set aside", stored, node.SetAside);
        await Expect($"{at}: it has not run", Enumerable.Repeat("[booked]", 6), async () =>
            (await Each(["Throwing-1", "Throwing-2", "GivenUp-1", "GivenUp-2"], id => node.Texts("bookings", id)))
                .Concat(await Each(["desk-Throwing-1", "desk-Throwing-2"], node.DeskTexts)));
        await Expect($"{at}: it is retried", stored.Select(_ => true), async () =>
        {
            foreach (var round in UpTo(2))
                await node.Send("bookings", $"Late-{round}", new Note("again"));
            return await Each(stored, async one => (await region.RetrySetAsideWork(one.Split(' ')[0], one.Split(' ')[1])).ValueOrThrow());
        });
        await Expect($"{at}: the actor's work that is set aside is retried", 6, async () =>
        {
            (await node.Smr.Client("desk").Execute<bool>(new Repair())).ValueOrThrow();
            return (await node.Smr.Client("desk").RetrySetAsideWork()).ValueOrThrow();
        });
    }

    private static IEnumerable<Book> Books(string prefix, params Fate[] fates) =>
        UpTo(2).SelectMany(round => fates.Select(fate => new Book($"{prefix}{fate}-{round}", fate)));

    private static bool WasPending(Book book, int step) => step > 1 || book.Guest == QueuedGuest;

    private static IEnumerable<string> PendingEffects(Book book) => book.Fate switch
    {
        Fate.Ordered => UpTo(3).Where(step => WasPending(book, step)).Select(step => $"step {step} {book.Guest}"),
        Fate.GivenUp => [$"ship {book.Guest}"],
        Fate.Ended => [$"mail {book.Guest} {Parcel.Of(3)}"],
        _ => [],
    };

    private static IEnumerable<string> InOrder(Book book, IEnumerable<string> texts) => book.Fate == Fate.Ordered ? texts : Sorted(texts);

    private static IEnumerable<string> Texts(Book book, string user)
    {
        var parcel = Parcel.Of(3);
        var answered = $"answered {new Slip(1, parcel)}{user}";
        var steps = UpTo(3).Select(step => $"step {step} in {(WasPending(book, step) ? "check" : "write")} {Parcel.Of(step)}{user}");
        return InOrder(book, book.Fate switch
        {
            Fate.Finished => ["booked", $"charged in write {parcel}{user}", answered, $"refused {parcel}{user}"],
            Fate.Ordered => ["booked", .. steps],
            Fate.Calling => ["booked", answered],
            Fate.Throwing => ["booked", $"expired {parcel}{user}", $"charged in write {parcel}{user}", answered],
            Fate.GivenUp => ["booked", $"shipped in check {Parcel.Of(4)}{user}"],
            Fate.Late => ["again", $"refunded in write {Parcel.Of(4)}{user}"],
            _ => [],
        });
    }
}
