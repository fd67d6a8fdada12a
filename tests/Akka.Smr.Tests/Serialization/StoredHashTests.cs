using System.Text;
using Akka.Smr.Clients;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Marks;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Pins the hashes that are stored or sent. The expected values are the results of version 1.4.0.</summary>
public sealed class StoredHashTests
{
    private const string NonAscii = "Zürich 東京 \U0001F600";

    [Theory]
    [InlineData("", 2166136261)]
    [InlineData("order-17", 3559933102)]
    [InlineData(NonAscii, 2603817371)]
    public void Lanes_and_the_names_in_receipts_and_request_marks_keep_their_hash(string text, uint hash)
    {
        Assert.Equal(hash, CommandOrder.LaneOf(text));
        Assert.Equal(new ZeroMember(hash, hash), ZeroMember.Of(text, text));
        Assert.True(RequestMark.HasName(hash, text));
    }

    [Fact]
    public void Hash_can_be_continued() => Assert.Equal(3559933102, Fnv.Hash32("-17", Fnv.Hash32("order")));

    [Theory]
    [InlineData("order-17", 3814845116871114820)]
    [InlineData(NonAscii, 8977185701862947443)]
    public void Member_keeps_its_id(string name, long id) => Assert.Equal(id, MemberNames.IdOf(name).Value);

    [Theory]
    [InlineData("", 0UL)]
    [InlineData("order-17", 17347787417904428836UL)]
    [InlineData(NonAscii, 16138328936014456105UL)]
    public void Text_keeps_its_fingerprint(string text, ulong hash) => Assert.Equal(hash, Fingerprint.OfText(text));

    [Theory]
    [InlineData("order-17", 2238826878385227954UL)]
    [InlineData(NonAscii, 2952394514784592763UL)]
    public void Seed_keeps_its_first_random_number(string seed, ulong first) =>
        Assert.Equal(first, RandomSource.FromSeed(seed).NextULong());

    [Theory]
    [InlineData("order-17", 11310533533186502546UL)]
    [InlineData(NonAscii, 13484199008583961637UL)]
    public void Row_keeps_its_part_of_the_digest(string key, ulong hash) =>
        Assert.Equal(hash, new TableRow(Encoding.UTF8.GetBytes(key), Convert.FromHexString("000102030405060708090A0B0C0D0E0F")).Hash);
}
