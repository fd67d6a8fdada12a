using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Smr.Ledger.Contracts;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Transactions;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Contracts;

/// <summary>Tests that an auditor reads the transactions of both JSON formats with the same calls.</summary>
public sealed class TransactionEntryTests
{
    private enum Currency { Euro, Dollar }

    [Flags]
    private enum Marks { None = 0, [FormerName("Fast")] Urgent = 1, [FormerName("Urgent", "Hurried")] Late = 2, Signed = 4 }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Enums_are_read_from_numbers_and_from_names(bool isStable)
    {
        var deposit = new Deposit(5, Currency.Dollar);
        var entry = EntryOf(deposit, isStable);

        Assert.Equal(isStable, entry.Arguments.Contains("Dollar", StringComparison.Ordinal));
        Assert.Equal(deposit, entry.ReadArguments<Deposit>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Former_names_of_the_type_its_members_and_its_enums_are_followed(bool isStable)
    {
        Assert.All([Marks.Urgent, Marks.Late, Marks.Late | Marks.Signed, (Marks)64], marks =>
        {
            var payment = new Payment(7, marks) { Note = "a field" };
            var entry = EntryOf(payment, isStable);

            Assert.Equal(isStable ? "Transfer" : "Payment", entry.Type);
            Assert.Equal((true, false), (entry.HasType<Payment>(), entry.HasType<Deposit>()));
            Assert.Equal(payment, entry.ReadArguments<Payment>());
        });
    }

    [Fact]
    public void Names_that_are_only_read_and_dropped_members_of_a_base_type_are_followed()
    {
        var entry = EntryOf("Remittance", """{"Sum":7,"Marks":"Hurried","Teller":"ann"}""", ContractFormat.Stable);

        Assert.True(entry.HasType<Payment>());
        Assert.Equal(new Payment(7, Marks.Late), entry.ReadArguments<Payment>());
    }

    [Fact]
    public void Current_name_of_a_renamed_type_belongs_to_the_type_that_formerly_had_it()
    {
        var entry = EntryOf(new Fee(), isStable: true);

        Assert.Equal(("Payment", true, false), (entry.Type, entry.HasType<Fee>(), entry.HasType<Payment>()));
    }

    [Fact]
    public void Generic_type_is_found_under_its_former_name() =>
        Assert.True(EntryOf(new Batch<int>(1), isStable: true).HasType<Batch<int>>());

    [Fact]
    public void Member_that_the_type_lacks_is_refused_unless_the_type_skips_it()
    {
        var entry = EntryOf(new Payment(7, Marks.None), isStable: true);

        Throws<JsonException>(() => entry.ReadArguments<Deposit>(), "Sum");
        Assert.Equal(7, entry.ReadArguments<Excerpt>().Sum);
    }

    [Fact]
    public void Derived_type_is_read_and_its_sibling_is_refused()
    {
        var entry = EntryOf(new Open(), isStable: true);

        Assert.IsType<Open>(entry.ReadArguments<Change>());
        Throws<JsonException>(() => entry.ReadArguments<Close>(), "HasType");
    }

    private static TransactionEntry EntryOf(object transaction, bool isStable)
    {
        var format = isStable ? ContractFormat.Stable : ContractFormat.Plain;
        var type = isStable ? ContractJson.StoredNamesOf(transaction.GetType()).First() : transaction.GetType().Name;
        return EntryOf(type, ContractJson.Write(transaction, format).ToStringUtf8(), format);
    }

    private static TransactionEntry EntryOf(string type, string json, ContractFormat format)
    {
        var proposal = new Proposal { Type = type, Arguments = ByteString.CopyFromUtf8(json), JsonFormat = (int)format };
        var envelope = new Envelope { Proposal = proposal.ToByteString() };
        return TransactionEntry.Parse(new SignedTransaction(envelope.ToByteString()).ToEntry(changedRead: 0));
    }

    private sealed record Deposit(int Amount, Currency Currency);

    [DroppedMember("Teller")]
    private abstract record Order;

    [FormerName("Billing.Orders+Transfer, Billing", "global::Remittance")]
    private sealed record Payment([FormerName("Sum")] int Amount, Marks Marks) : Order
    {
        public string Note = "";
    }

    [FormerName("Payment")]
    private sealed record Fee;

    [FormerName("Bundle")]
    private sealed record Batch<T>(T Item);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
    private sealed record Excerpt(int Sum);

    [JsonDerivedType(typeof(Open), "open")]
    [JsonDerivedType(typeof(Close), "close")]
    private abstract record Change;

    private sealed record Open : Change;

    private sealed record Close : Change;
}
