import jakarta.persistence.*;
import java.math.BigDecimal;
import java.sql.Blob;
import java.time.*;
import java.util.*;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.cfg.Configuration;
import org.hibernate.type.SqlTypes;

/// A small application on Hibernate, which fails at the first wrong result.
public class Library {
    private static final String TEXT = "Call me Ishmaël. ".repeat(20_000);

    enum Cover {
        SOFT,
        HARD
    }

    @Entity(name = "Author")
    static class Author {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @Column(unique = true)
        String name;

        @OneToMany(mappedBy = "author")
        List<Item> items = new ArrayList<>();
    }

    @Entity(name = "Item")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Item {
        @Id @GeneratedValue Long id;
        @Version int version;
        @ManyToOne Author author;
        BigDecimal price;
        Instant added = Instant.now();
        Duration loan = Duration.ofDays(14);
        UUID code = UUID.randomUUID();
        String[] tags = {"sea"};
    }

    @Entity(name = "Book")
    static class Book extends Item {
        int pages;
        @Lob String text;
        @Lob Blob scan;
        @ElementCollection Set<String> shelves = new HashSet<>(Set.of("top"));

        @Enumerated(EnumType.STRING)
        @JdbcTypeCode(SqlTypes.NAMED_ENUM)
        Cover cover = Cover.SOFT;
    }

    /// The second version of the application adds this table.
    @Entity(name = "Loan")
    static class Loan {
        @Id UUID id;
        @ManyToOne Book book;
    }

    public static void main(String[] args) {
        open("create-only").close();
        open("update", Loan.class).close();
        try (var factory = open("validate", Loan.class)) {
            factory.inTransaction(Library::fill);
            factory.inTransaction(Library::query);
            lock(factory);
            largeObjects(factory);
            factory.inTransaction(Library::changeInBulk);
            factory.getSchemaManager().truncate();
        }
    }

    private static SessionFactory open(String schemaAction, Class<?>... more) {
        var env = System.getenv();
        var url = "jdbc:postgresql://%s:%s/".formatted(env.get("PGHOST"), env.get("PGPORT"));
        return new Configuration()
                .addAnnotatedClasses(Author.class, Item.class, Book.class)
                .addAnnotatedClasses(more)
                .setJdbcUrl(url + env.get("PGDATABASE") + "?reWriteBatchedInserts=true")
                .setCredentials(env.get("PGUSER"), env.get("PGPASSWORD"))
                .setProperty("hibernate.hbm2ddl.auto", schemaAction)
                .setProperty("hibernate.hbm2ddl.halt_on_error", true)
                .setProperty("hibernate.jdbc.batch_size", 50)
                .setProperty("hibernate.order_inserts", true)
                .buildSessionFactory();
    }

    private static void fill(Session session) {
        var author = new Author();
        author.name = "Melville";
        session.persist(author);
        session.persist(new Author());
        for (int n = 1; n <= 200; n++) {
            var book = new Book();
            book.author = author;
            book.pages = n;
            book.price = BigDecimal.valueOf(n, 1);
            session.persist(book);
        }
    }

    private static void query(Session session) {
        var page = session.createQuery("select pages from Book order by price desc", Integer.class);
        expect(List.of(190, 189), page.setFirstResult(10).setMaxResults(2).list());
        var sum =
                "select sum(i.price) from Author a join a.items i where array_contains(i.tags,"
                        + " 'sea')";
        expect(
                new BigDecimal("2010.00"),
                session.createQuery(sum, BigDecimal.class).uniqueResult());
        var recent = "select count(*) from Book where cover = SOFT and added <= instant";
        expect(200L, session.createQuery(recent, Long.class).uniqueResult());
        expect(3, session.findMultiple(Book.class, List.of(1L, 2L, 3L)).size());
        try (var books = session.createQuery("from Book", Book.class).setFetchSize(20).stream()) {
            expect(200L, books.count());
        }
    }

    private static void lock(SessionFactory factory) {
        try (var first = factory.openSession();
                var second = factory.openSession()) {
            first.beginTransaction();
            second.beginTransaction();
            var stale = second.find(Book.class, 1L);
            first.find(Author.class, 1L, LockModeType.PESSIMISTIC_WRITE);
            first.find(Book.class, 1L, LockModeType.PESSIMISTIC_WRITE).pages = 1000;
            var free =
                    second.createQuery("from Author order by id", Author.class)
                            .setHibernateLockMode(LockMode.UPGRADE_SKIPLOCKED)
                            .setMaxResults(1);
            expect(2L, free.uniqueResult().id);
            first.getTransaction().commit();
            stale.pages = 2000;
            try {
                second.flush();
                throw new AssertionError("an update was lost");
            } catch (OptimisticLockException _) {
                second.getTransaction().rollback();
            }
        }
    }

    private static void largeObjects(SessionFactory factory) {
        factory.inTransaction(session -> {
            var book = session.find(Book.class, 5L);
            book.text = TEXT;
            book.scan = Hibernate.getLobHelper().createBlob(new byte[3_000_000]);
        });
        factory.inTransaction(session -> {
            var book = session.find(Book.class, 5L);
            expect(true, TEXT.equals(book.text));
            expect(3_000_000L, session.doReturningWork(_ -> book.scan.length()));
        });
    }

    /// Statements on several tables of a hierarchy become data-modifying CTEs.
    private static void changeInBulk(Session session) {
        var update = "update Book set price = price * 2, pages = 0 where pages <= 50";
        expect(49, session.createMutationQuery(update).executeUpdate());
        expect(49, session.createMutationQuery("delete Book where pages = 0").executeUpdate());
        var upsert =
                "insert Author (name) values ('Melville') on conflict (name) do update set name ="
                        + " 'H. M.'";
        expect(1, session.createMutationQuery(upsert).executeUpdate());
    }

    private static void expect(Object wanted, Object got) {
        if (!wanted.equals(got)) {
            throw new AssertionError("wanted " + wanted + ", got " + got);
        }
    }
}
