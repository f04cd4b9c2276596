//! Tests of finding and masking secrets.

use super::*;

/// Texts in which `§` stands for a secret.
const WITH_SECRETS: [&str; 42] = [
    "postgresql:\n  authentication:\n    superuser:\n      password: §\n      username: postgres\n",
    "superuser: {username: postgres, password: §}\r\nttl: 30\r\n",
    "auth:\n  enabled: true\n  rootPassword: \"§\"\n  replicationPassword: '§' # old\n",
    "password: |\n  §\n\n  §\nport: 1",
    "password:\n  §\nport: 1",
    "# password: §",
    "数据库密码：§",
    r#"{"superuser":{"password":"§"},"ttl":30,"token":§}"#,
    r#"{"auth": {"user": "a", "pass": "§"}}"#,
    "environment:\n  - POSTGRES_PASSWORD=§\n  - \"RABBITMQ_DEFAULT_PASS=§\"\n  - PGPASSWORD_ADMIN=§\n  - TZ=UTC",
    "env:\n- name: DB_PASSWORD\n  value: §\n- name: TZ\n  value: UTC",
    r#"[{"name":"API_TOKEN","value":"§"},{"name":"TZ","value":"UTC"}]"#,
    "kind: Secret\ndata:\n  anything: §\ntype: Opaque",
    "export AWS_SECRET_ACCESS_KEY=§",
    "[client]\nuser = root\npassword = §\n",
    "spring.datasource.password=§",
    "primary_conninfo = 'host=a password=§",
    "<password>§</password>",
    "port 6379\nrequirepass §\nmasterauth \"§\"",
    "port 6379 requirepass §",
    "sentinel auth-pass §",
    "user default on >§ ~* +@all",
    "authentication {\n  auth_type PASS\n  auth_pass §\n}",
    "  stats auth §",
    "  tcp-check send AUTH§",
    "user admin insecure-password §",
    "machine db login app password §",
    "url: postgres://app:§@db:5432/shop",
    "redis://:§@cache,redis://:§@other",
    "dsn: app:§@tcp(db:3306)/shop",
    "jdbc:mysql://db/shop?user=app&password=§",
    "mysqladmin ping -uroot -p§ --silent",
    "mysql -p'§' shop",
    "redis-cli -a § ping",
    r#"test: ["CMD", "redis-cli", "-a", "§", "ping"]"#,
    r#"command: ["redis-server", "--requirepass", "§"]"#,
    "etcd --initial-cluster-token § --password=§ --name a",
    "curl -u § http://localhost",
    "CREATE USER a IDENTIFIED BY '§'; ALTER ROLE b PASSWORD '§';",
    "Authorization: §",
    "-----BEGIN RSA PRIVATE KEY-----\n§\n§\n-----END RSA PRIVATE KEY-----\nport: 1",
    "ssl: -----BEGIN PRIVATE KEY-----§",
];

#[test]
fn only_the_secret_is_masked_in_every_format() {
    for template in WITH_SECRETS {
        for secret in ["hunter2", "S3/c@r:e#t!", "密x1"] {
            let text = template.replace("AUTH§", "AUTH\\ §").replace('§', secret);
            let masked = mask_secrets(&text);
            assert_eq!(masked, template.replace('§', MASK), "{text}");
            assert!(contains_secret(&text) && !contains_secret(&masked), "{text}");
        }
    }
}

#[test]
fn a_secret_with_spaces_or_quotes_is_masked_whole() {
    for text in [
        "password: correct horse",
        r#"{"password": "a\"horse"}"#,
        "password: 'a''horse'",
        r#""password": "unclosed horse"#,
        r#"{"passwords": ["a", "horse"]}"#,
        r#""{\"password\": \"horse\"}""#,
        "password: ${PASSWORD:-horse}",
        "sentinel auth-pass cache horse",
    ] {
        assert!(!mask_secrets(text).contains("horse"), "{text}");
    }
}

#[test]
fn other_text_is_unchanged() {
    for text in [
        "title: Fencing token: why the password is not enough",
        "fencing: token\nevents:\n  - 5s: kill auth\n  - 6s: restart auth",
        "location / { proxy_pass http://app:8080/a@b; fastcgi_pass php:9000; }",
        "password_encryption = scram-sha-256\npassword_file: /run/secrets/db",
        "password: ${DB_PASSWORD}\ntoken: {{ .Values.token }}\nusePassword: false\npassword: \"\"",
        "auth:\n  enabled: true\n  mode: scram",
        "mysql -h db -P 3306 -p",
        "ssh://git@example.org:22/a",
    ] {
        assert_eq!(mask_secrets(text), text);
    }
}

#[test]
fn every_part_of_a_text_can_be_masked() {
    for template in WITH_SECRETS {
        let text = template.replace('§', "密x1");
        for (cut, _) in text.char_indices() {
            for part in [&text[..cut], &text[cut..]] {
                assert_eq!(mask_secrets(part).lines().count(), part.lines().count(), "{part}");
            }
        }
    }
}
